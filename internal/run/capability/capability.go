// Package capability names what an agent can do. Agents are upgraded
// independently, so managers check capabilities instead of version numbers.
package capability

import (
	"runtime"

	"github.com/futago/futago/internal/futago"
)

// Jobs covers everything in the first release: commands, tasks, transfers and file watches.
const Jobs = "jobs"

// Monitors covers monitoring plans and the checks in them.
const Monitors = "monitors"

// RealServer covers load balancer plans. Only Linux agents have it.
const RealServer = "real-server"

// Relay covers the checks of other nodes. Only Linux agents have it, unless agent.toml forbids it.
const Relay = "relay"

// FileCheck covers the check of a trigger's file for a run on another node.
const FileCheck = "file-check"

// HostFaults covers the checks that find the faults of a Linux host without settings.
const HostFaults = "host-faults"

// Services covers the list of a host's services, their checks on localhost, containers and the journal. Only Linux agents have it.
const Services = "services"

// Account covers the agent's record of its recent runs and files, which it sends after a lost history.
const Account = "account"

// Own returns the capabilities of this build's agent.
func Own() []string {
	if runtime.GOOS == "linux" {
		return []string{Jobs, Monitors, RealServer, Relay, FileCheck, HostFaults, Services, Account}
	}
	return []string{Jobs, Monitors, FileCheck, HostFaults, Account}
}

// Of returns the capabilities of a polling agent. The first release reports none.
func Of(p *futago.AgentPoll) []string {
	if len(p.Capabilities) == 0 {
		return []string{Jobs}
	}
	return p.Capabilities
}
