// Package version tells which Futago this is.
package version

import (
	"runtime/debug"
	"strings"
)

// Number is the version of the product. It only informs: the cluster version
// decides which builds can read a log entry or a database.
const Number = "0.9.0"

// Build is set by the linker to the source's revision.
var Build = "dev"

// String is the version that people see. It tells builds of one [Number] apart.
func String() string { return Number + " (" + revision() + ")" }

// revision falls back to what a plain go build records in a git checkout.
func revision() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || Build != "dev" {
		return Build
	}
	commit, dirty := Build, ""
	if v := info.Main.Version; v != "" && v != "(devel)" { // go install records only the module's version
		commit = v[strings.LastIndexByte(v, '-')+1:]
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value[:min(7, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "-dirty"
		}
	}
	return commit + dirty
}
