package host

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// dismissOlder kills a guard that runs another program than this process, as after an upgrade. It may
// not know the holds, leases and resources in the journal. It reports whether it did.
func (g *guardian) dismissOlder() bool {
	id, err := holder(g.dir, guardName)
	if err != nil || g.command == nil || !g.runs() || !id.Alive() {
		return false
	}
	own, errOwn := os.Stat("/proc/self/exe")
	other, errOther := os.Stat(fmt.Sprintf("/proc/%d/exe", id.PID))
	if errOwn != nil || errOther != nil || os.SameFile(own, other) {
		return false
	}
	return unix.Kill(id.PID, unix.SIGKILL) == nil
}
