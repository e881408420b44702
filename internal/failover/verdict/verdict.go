// Package verdict passes what sambamon and nfsmon have found to the failover group whose script has started them.
//
// Each exec resource has one file, which outlives a restart of the groups process. A command locks
// one byte of it, and writes its [State] there. A byte without a lock is that of a command that has exited.
package verdict

// Variable is the environment variable that names the file.
const Variable = "FUTAGO_VERDICT_FILE"

// State is the verdict of one command, or of all those of a resource. It is empty if there is no command.
type State string

// The states that a command writes.
const (
	// Checking lasts until the first check passes.
	Checking State = "checking"
	Passed   State = "passed"
	// Failing means that a check has passed, but not the latest one.
	Failing State = "failing"
	Paused  State = "paused"
)

// The states of a command that no longer runs.
const (
	// Failed means that no check had passed by then.
	Failed State = "failed"
	Exited State = "exited"
)

// The states that a group gives to a resource without a command, whose script has started one before.
const (
	Expected State = "expected"
	// Absent means that the group has stopped waiting for it.
	Absent State = "absent"
)

// Started reports whether the script has started a command.
func (s State) Started() bool { return s != "" && s != Expected && s != Absent }
