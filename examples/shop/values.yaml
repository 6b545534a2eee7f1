# The pods run on the Nodes of this pool whose label location has the value of site.
pool: edge
site: ""
# rollout.sh and gate.sh select the sites by their wave.
wave: main
image: ""
# Each key becomes a file, in /etc/shop/settings or in /etc/shop/secrets. The value null deletes it.
settings: {}
secrets: {}
