package manager_test

import (
	"testing"
	"time"

	"go.uber.org/goleak"
)

// afterPings runs the tests, and then lets the process's shared socket for pings close, which it does within a minute.
type afterPings struct{ tests *testing.M }

func (m afterPings) Run() int {
	code := m.tests.Run()
	receiver := goleak.IgnoreAnyFunction("github.com/futago/futago/probes/icmp.(*sharedSocket).receive")
	onlyReceiverIsLeft := func() bool { return goleak.Find() != nil && goleak.Find(receiver) == nil }
	for end := time.Now().Add(70 * time.Second); onlyReceiverIsLeft() && time.Now().Before(end); {
		time.Sleep(time.Second)
	}
	return code
}
