package config

import (
	"path/filepath"

	"github.com/futago/futago/internal/futago"
)

// GroupsConfig is about the failover groups on this host.
type GroupsConfig struct {
	// Fence is what this host does when it does not hear the managers and cannot stop a group in
	// time: "reboot" resets it, at once. "none" is for containers and for tests: then the group
	// may run on both hosts.
	Fence Fence `toml:"fence"`
	// RunDir holds what a process that is started anew must know of the groups. It is to be in
	// memory, for it must not wait for a disk.
	RunDir string `toml:"run_dir"`
}

// Fence is how a host makes sure that it runs no group any more.
type Fence string

// The ways.
const (
	FenceReboot Fence = "reboot"
	FenceNone   Fence = "none"
)

func (c GroupsConfig) validate() error {
	if c.Fence != FenceReboot && c.Fence != FenceNone {
		return futago.Errorf(futago.CodeInvalid, "groups.fence = %q is not known", c.Fence).WithAction("use reboot or none")
	}
	if !filepath.IsAbs(c.RunDir) {
		return futago.Errorf(futago.CodeInvalid, "groups.run_dir = %q is not an absolute path", c.RunDir).WithAction("leave it out")
	}
	return nil
}
