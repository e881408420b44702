package supervise

// CannotRun is what Gone rests on.
func CannotRun(pid int) bool {
	_, ok := cannotRun(pid)
	return ok
}
