package gap

import "time"

// index has the gaps by their source, because a large site may have thousands.
type index map[Source][]*Gap

func indexOf(gaps []Gap) index {
	x := index{}
	for i := range gaps {
		x[gaps[i].Source] = append(x[gaps[i].Source], &gaps[i])
	}
	return x
}

// worst returns the gap of exactly this source that concerns something which began at a time, or nil.
func (x index) worst(s Source, began, now time.Time) (worst *Gap) {
	for _, g := range x[s] {
		if g.applies(began, now) {
			worst = worse(worst, g)
		}
	}
	return worst
}

// ofInput is worst for all the sources that a gap can name an input by.
func (x index) ofInput(s Source, began, now time.Time) (worst *Gap) {
	for _, named := range [...]Source{{Monitor: s.Monitor}, {Monitor: s.Monitor, Node: s.Node}, {Job: s.Job, Instance: s.Instance}} {
		if named != (Source{}) {
			worst = worse(worst, x.worst(named, began, now))
		}
	}
	return worst
}

func worse(a, b *Gap) *Gap {
	if a == nil || (b != nil && b.Kind > a.Kind) {
		return b
	}
	return a
}
