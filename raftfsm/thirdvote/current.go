package thirdvote

// CaughtUp reports whether this manager's log has reached the end that its peer first reported.
// Until then its disk may be a reverted one (R12).
func (v *Voter) CaughtUp() bool {
	v.mu.Lock()
	h := v.history
	v.mu.Unlock()
	return h.heard && !v.lastEntry().Before(h.first)
}
