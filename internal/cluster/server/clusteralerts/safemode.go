package clusteralerts

import (
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/clusterfact"
)

const (
	safeMode  = "safe-mode"
	taskPanic = "task-panic"
)

// safeMode reports what the leader leaves out, and the tasks that have panicked.
func (w *watch) safeMode() {
	var suspended, panicked []alert.Signal
	for _, s := range w.Env.Guard.Suspensions() {
		suspended = append(suspended, alert.System(safeMode, s.Object.String(), alert.Critical, clusterfact.Suspended.New(s.Object, fact.Sentence(s.String()))))
	}
	w.alerts.Reconcile(safeMode, alertfact.NotSuspended.New(), suspended...)
	for name, text := range w.Env.Guard.Panics() {
		panicked = append(panicked, alert.System(taskPanic, name, alert.Critical, clusterfact.TaskPanicked.New(name, fact.Sentence(text))))
	}
	w.alerts.Reconcile(taskPanic, alertfact.NoPanic.New(), panicked...)
}
