// Package safemode keeps one object or task from crashing every leader in turn.
//
// After a leader's crash, the next process on that host records which objects it is working
// on. An object that is at work in two crashes is suspended. If none is found, whole tasks
// are suspended, one after another. Suspensions are replicated, so they hold for both managers.
package safemode

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
)

// Task is a leader task that the cluster can run without.
type Task string

// The tasks. The first three keep running while suspended, without their objects.
const (
	Monitors     Task = "monitors"
	Rules        Task = "rules"
	Destinations Task = "destinations"
	Compaction   Task = "metric compaction"
	Retention    Task = "retention"
)

// tasks is the order in which tasks are tried.
var tasks = []Task{Monitors, Rules, Destinations, Compaction, Retention}

// Class returns the class of the documents that configure the task.
func (t Task) Class() string {
	switch t {
	case Monitors:
		return monitoring.Monitors.Class
	case Rules:
		return eventrule.Rules.Class
	case Destinations:
		return destination.Destinations.Class
	default:
		return retention.Policies.Class
	}
}

// Object is one revision of a task's object. Without a name it is the whole task.
type Object struct {
	Task     Task   `json:"task"`
	Name     string `json:"name,omitempty"`
	Revision string `json:"revision,omitempty"`
}

// Of returns the object that a document stores.
func Of(t Task, d record.Doc) Object { return Object{t, d.Name, digest(d)} }

// sealed matches a secret, whose text changes with each key rotation.
var sealed = regexp.MustCompile(futago.SealedPrefix + `[A-Za-z0-9+/]+`)

func digest(docs ...record.Doc) string {
	h := sha256.New()
	for _, d := range docs {
		h.Write(sealed.ReplaceAllLiteral(d.Value, nil))
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
}

// String names it for operators.
func (o Object) String() string {
	switch {
	case o.Task == Compaction || o.Task == Retention:
		return string(o.Task)
	case o.Name == "":
		return "all " + string(o.Task)
	}
	return fmt.Sprintf("%s %s", o.Task[:len(o.Task)-1], o.Name)
}

// current returns the revision that is stored now.
func (o Object) current(ctx context.Context, r record.Reader) (string, error) {
	if o.Name == "" {
		docs, err := r.Scan(ctx, o.Task.Class(), record.Range{})
		return digest(docs...), err
	}
	value, err := r.Get(ctx, o.Task.Class(), o.Name)
	return digest(record.Doc{Value: value}), err
}

// Suspension is an object or task that the leader leaves out.
type Suspension struct {
	Object
	Reason string `json:"reason"`
}

// String is the finding and the alert's message.
func (s Suspension) String() string {
	change := "change or remove it"
	switch {
	case s.Task == Compaction || s.Task == Retention:
		change = "change the retention policy"
	case s.Name == "":
		change = "change or remove one of them"
	}
	return fmt.Sprintf("safe mode: the leader runs without %s, because %s; %s, or run futago safe-mode end", s.Object, s.Reason, change)
}

// in reports whether a list has it. A pending task has no revision yet.
func (s Suspension) in(list []Suspension) bool {
	return slices.ContainsFunc(list, func(o Suspension) bool {
		return o.Object == s.Object || s.Name == "" && o.Name == "" && o.Task == s.Task
	})
}

// Sequence orders the changes of the suspensions, and names their document.
const Sequence = "safe mode"

// Class holds the suspensions of the cluster.
const Class record.Class[[]Suspension] = "safe mode"

// maxSuspensions bounds the document. Beyond it, a whole task replaces its objects.
const maxSuspensions = 100

// merge adds suspensions to a list. New whole tasks replace earlier ones, whose absence did not help.
func merge(list, added []Suspension) []Suspension {
	whole := func(s Suspension) bool { return s.Name == "" }
	list = slices.DeleteFunc(slices.Clone(list), func(old Suspension) bool {
		return slices.ContainsFunc(added, func(s Suspension) bool { return whole(s) && whole(old) || s.Task == old.Task && s.Name == old.Name })
	})
	return append(list, added...)
}

func put(b *record.Batch, list []Suspension) error {
	if len(list) == 0 {
		Class.Delete(b, Sequence)
		return nil
	}
	return Class.Put(b, Sequence, list)
}
