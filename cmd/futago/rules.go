package main

import (
	"github.com/futago/futago/internal/eventrule"
	"github.com/futago/futago/internal/mib"
)

// ruleCmds are the commands of event rules.
type ruleCmds struct {
	Rule kindCmd[eventrule.Rule] `cmd:"" aliases:"rules" set:"kind=rule" help:"Which events raise and clear alerts."`
	MIB  kindCmd[mib.Module]     `cmd:"" name:"mib" aliases:"mibs" set:"kind=MIB module" help:"Names of SNMP traps and their bindings."`
}
