// Package reserve defines the order in which the users of a data disk stop as it fills:
// first event intake, then the spool, and last, at min_free, the manager.
package reserve

// MinFree is the configured min_free, in bytes.
type MinFree int64

func (m MinFree) step() int64 { return min(max(int64(m)/4, 16<<20), 256<<20) }

// Intake is the free space below which traps wait in the spool.
func (m MinFree) Intake() int64 { return int64(m) + 3*m.step() }

// SpoolLimit returns how much the spool may hold, given the space that would be free
// without it. It always gets two files: it must keep traps while its manager is stopped,
// and a file that is mostly acknowledged still counts.
func (m MinFree) SpoolLimit(available, file int64) int64 {
	return max(available-int64(m)-m.step(), 2*file)
}
