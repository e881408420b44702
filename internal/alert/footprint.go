package alert

// Estimates of the leader's memory, in bytes.
const (
	alertBytes = 2560 // an alert without its texts, and its place in the indexes
	itemBytes  = 64   // a label or a line of the history, without its text
)

// footprint estimates the memory of a live alert.
func (a *Alert) footprint() int64 {
	size := alertBytes + len(a.Name) + len(a.Key) + len(a.Message) + len(a.Detail)
	size += pairsFootprint(a.Labels) + pairsFootprint(a.Annotations) + pairsFootprint(a.Forwarded)
	for i := range a.History {
		size += itemBytes + len(a.History[i].Text)
	}
	for i := range a.Earlier {
		size += itemBytes + len(a.Earlier[i].Message) + len(a.Earlier[i].Detail)
	}
	return int64(size)
}

// footprint estimates the memory of the alert that a bounded signal would raise.
func (sig Signal) footprint() int64 {
	a := Alert{Subject: sig.Subject, Message: sig.Message, Detail: sig.Detail, Labels: sig.Labels, History: []Entry{{Text: sig.Message}}}
	return a.footprint() + int64(min(pairsFootprint(sig.Annotations), MaxLabelBytes))
}

func pairsFootprint(pairs map[string]string) (size int) {
	for name, value := range pairs {
		size += itemBytes + len(name) + len(value)
	}
	return size
}
