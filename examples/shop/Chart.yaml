apiVersion: v2
name: shop
description: An application for one site, with its own settings and Secret. docs/releases.md installs one Helm release per site.
version: 1.0.0
