// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"flag"
	"io"
	"log/slog"
	"slices"
	"strconv"

	"github.com/spf13/pflag"
	"k8s.io/klog/v2"
)

// debugVerbosity is the lowest --v that enables debug messages, following the Kubernetes convention.
const debugVerbosity = 4

// maxLibraryVerbosity caps klog's verbosity: from level 8, client-go logs API response bodies, including Secrets.
const maxLibraryVerbosity = 7

// Valid values of --log-format and --log-level. Levels are in order of increasing severity.
var (
	logFormats = []string{"text", "json"}
	logLevels  = []string{"debug", "info", "warn", "error"}
)

// logOptions are the logging flags. Logs go to stderr.
type logOptions struct {
	verbosity int
	format    string
	level     string
}

func (o *logOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.format, "log-format", logFormats[0], "log format: text or json")
	fs.StringVar(&o.level, "log-level", "info", "minimum severity to log: debug, info, warn or error")
	fs.IntVarP(&o.verbosity, "v", "v", 0, "log verbosity of the Kubernetes libraries (klog); 4 or higher also implies --log-level=debug")
	fs.SetNormalizeFunc(normalizeFlagName)
}

func (o *logOptions) check() []error {
	return slices.Concat(
		errorIf(!slices.Contains(logFormats, o.format), "--log-format %q: must be text or json", o.format),
		errorIf(!slices.Contains(logLevels, o.level), "--log-level %q: must be debug, info, warn or error", o.level),
		checkAtLeast("v", o.verbosity, 0),
	)
}

// logger creates the process's logger from validated flags and redirects klog to it.
func (o *logOptions) logger(w io.Writer) *slog.Logger {
	var level slog.Level
	_ = level.UnmarshalText([]byte(o.level)) // slog knows all logLevels
	if o.verbosity >= debugVerbosity {
		level = slog.LevelDebug
	}
	handlerOptions := &slog.HandlerOptions{Level: level, ReplaceAttr: plainErrors}
	var handler slog.Handler = slog.NewTextHandler(w, handlerOptions)
	if o.format == "json" {
		handler = slog.NewJSONHandler(w, handlerOptions)
	}
	logger := slog.New(handler)
	var klogFlags flag.FlagSet
	klog.InitFlags(&klogFlags)
	_ = klogFlags.Set("v", strconv.Itoa(min(o.verbosity, maxLibraryVerbosity))) // fails only for a value that is no number
	redirectKlog(logger)
	return logger
}

// redirectKlog is a variable for tests, which create more than one logger.
var redirectKlog = klog.SetSlogLogger

// plainErrors logs errors as their message only, because errors from some libraries would otherwise print a stack trace.
func plainErrors(_ []string, a slog.Attr) slog.Attr {
	if err, ok := a.Value.Any().(error); ok {
		a.Value = slog.StringValue(err.Error())
	}
	return a
}
