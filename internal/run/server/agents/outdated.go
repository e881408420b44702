package agents

import (
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// The minor numbers of the first releases whose agents do all their work, and report files.
const (
	firstSupported   = 8
	firstFileReports = 5
)

// predates reports whether an agent is of a release before 0.minor.0. Another program that
// speaks the topic protocol has no such version.
func (s *session) predates(minor int) bool {
	var own, patch int
	_, err := fmt.Sscanf(s.poll.Version, "0.%d.%d", &own, &patch)
	return err == nil && own < minor
}

// Outdated returns the sorted names of the agents before 0.8.0, as of their last polls. The list is
// complete once all agents have had time to reach this leader.
func (l *List) Outdated() (names []string, complete bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.all {
		if s.predates(firstSupported) {
			names = append(names, s.agent.Name)
		}
	}
	slices.Sort(names)
	return names, l.leads && l.counted
}

// WatchesFiles reports whether a node has an agent whose reports of files the managers take.
func (l *List) WatchesFiles(node futago.FacilityID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.serving[node], func(s *session) bool { return s.doubt() == "" && !s.predates(firstFileReports) })
}
