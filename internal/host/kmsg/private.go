package kmsg

// EventOf classifies one record of /dev/kmsg. A message without a class keeps its line, and
// one from user space is empty.
func EventOf(raw []byte) Event {
	r, ok := parse(string(raw))
	if !ok || !r.kernel {
		return Event{}
	}
	e, _ := classify(r.line)
	e.Line = r.line
	return e
}
