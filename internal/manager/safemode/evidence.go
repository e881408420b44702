package safemode

import (
	"fmt"
	"maps"
	"slices"
)

const (
	// Whole tasks are suspended from this many crashes in a row, if no object was at work,
	// and from maxStreak in any case. The controller gives up after 20.
	taskStreak = 3
	maxStreak  = 6
)

// evidence is what a host remembers across crashes.
type evidence struct {
	// Streak counts the crashes since a process last ran for long.
	Streak int `json:"streak"`
	// Suspects were at work in the last crash, with a point for each crash in a row.
	Suspects []suspect `json:"suspects,omitempty"`
	// Tried are the tasks whose suspension did not end the streak.
	Tried []Task `json:"tried,omitempty"`
	// Stored is the log's list as last seen, and Pending what it must still get.
	Stored  []Suspension `json:"stored,omitempty"`
	Pending []Suspension `json:"pending,omitempty"`
}

type suspect struct {
	Object
	Points int `json:"points"`
}

// crashed draws the conclusions from one crash. recorded says whether the process kept a record of its work.
func (e *evidence) crashed(work []activity, recorded bool, reason string) {
	e.Streak++
	before, points := map[Object]int{}, map[Object]int{}
	for _, s := range e.Suspects {
		before[s.Object] = s.Points
	}
	for _, a := range work {
		n := before[a.Object] + 1
		if a.Isolated { // which breaks the tie with a slow check that is always at work
			n++
		}
		points[a.Object] = max(points[a.Object], n)
	}
	e.Suspects = nil
	for o := range maps.Keys(points) {
		e.Suspects = append(e.Suspects, suspect{o, points[o]})
	}
	slices.SortFunc(e.Suspects, func(a, b suspect) int { return b.Points - a.Points })
	s := e.Suspects
	switch {
	case e.Streak >= maxStreak, e.Streak >= taskStreak && recorded && len(s) == 0:
		e.suspendTask(fmt.Sprintf("%s %d times and no single object was found", reason, e.Streak))
	case len(s) > 0 && s[0].Points > 1 && (len(s) == 1 || s[1].Points < s[0].Points):
		e.Pending = merge(e.Pending, []Suspension{{s[0].Object, reason + " repeatedly while working on it"}})
		e.Suspects = s[:1] // one more crash is enough if it is resumed unchanged
	}
}

// suspendTask tries the next task, and in the end all of them.
func (e *evidence) suspendTask(reason string) {
	for _, s := range merge(e.Stored, e.Pending) {
		if s.Name == "" && !slices.Contains(e.Tried, s.Task) {
			e.Tried = append(e.Tried, s.Task)
		}
	}
	order := tasks
	if len(e.Suspects) > 0 {
		order = append([]Task{e.Suspects[0].Task}, tasks...)
	}
	next := tasks
	if i := slices.IndexFunc(order, func(t Task) bool { return !slices.Contains(e.Tried, t) }); i >= 0 {
		next = order[i : i+1]
	}
	var added []Suspension
	for _, t := range next {
		added = append(added, Suspension{Object{Task: t}, reason})
	}
	e.Pending = merge(e.Pending, added)
}
