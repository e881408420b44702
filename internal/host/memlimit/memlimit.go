// Package memlimit keeps the garbage collector of a daemon small.
package memlimit

import (
	"os"
	"runtime/debug"
)

// How much garbage there may be beside what is alive, in per cent. Half as much as the
// default costs a few per cent of the processor time. With thousands of agents, of which
// each collection looks at every connection, that would be a fifth at full load.
const (
	gcPercent       = 50
	gcPercentAgents = 75
)

// What the daemons may take: the Go heap, stacks and runtime, in bytes. The limit is soft,
// and rises with the live heap.
//
// Under full load some 70 MiB of a manager are alive: open events of the de-duplication,
// the newest log entries. SQLite's caches come beside the heap. A controller keeps the newest blocks of
// its spool and messages decoded lately. Both together stay under 200 MiB. An agent holds
// little more than its connection, and a shim not even that.
const (
	Manager    = 120 << 20
	Controller = 64 << 20
	Agent      = 12 << 20
	Shim       = 6 << 20
)

// perAgent comes on top of Manager for each agent whose poll it holds. Some 16 KiB of it are
// alive, most of that what TLS keeps of a connection. The rest is for requests beside the poll: a collector that has no
// room left takes half of the processor time, just when there is most to do.
const perAgent = 56 << 10

// Set sets the collector of this process. The environment variables GOGC and
// GOMEMLIMIT go before it.
func Set(bytes int64) { set(bytes, gcPercent) }

// SetAgents sets the collector of a manager that so many agents may come to.
func SetAgents(n int) {
	if n == 0 {
		Set(Manager)
		return
	}
	set(Manager+int64(n)*perAgent, gcPercentAgents)
}

func set(bytes int64, percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		setBase(bytes)
	}
}
