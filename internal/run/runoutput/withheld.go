package runoutput

// maxWithheld is how much of each stream a job keeps if it prints a secret, in bytes.
const maxWithheld = 1 << 20

const (
	notKept  = "\n[futago: further output is not kept, because this job prints a secret]\n"
	notShown = "[futago: the output is not kept, because its secret is too long to mask]\n"
)

// Withheld holds back a stream until the secrets in it are known, which is when the run has ended.
type Withheld struct {
	start []byte
	cut   bool
}

// Add takes the next part of the stream.
func (w *Withheld) Add(p []byte) {
	room := maxWithheld - len(w.start)
	w.start = append(w.start, p[:min(len(p), room)]...)
	w.cut = w.cut || len(p) > room
}

// Release returns the stream with the values of the named variables masked, as any of some ended searches has found them.
func (w *Withheld) Release(names []string, searches ...*Search) []byte {
	var secrets []string
	for _, s := range searches {
		values, known := s.raw(names)
		if !known {
			return []byte(notShown)
		}
		secrets = append(secrets, values...)
	}
	m := NewMasker(secrets)
	if w.cut {
		return []byte(m.Cut(string(w.start)) + notKept)
	}
	return m.Next(w.start, true)
}
