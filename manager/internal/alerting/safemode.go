package alerting

import "github.com/futago/futago/internal/alert"

// safeMode reports what the leader leaves out, and the tasks that have panicked.
func (w *watch) safeMode() {
	var suspended, panicked []alert.Signal
	for _, s := range w.Env.Guard.Suspensions() {
		suspended = append(suspended, system("safe-mode", s.Object.String(), alert.Critical, s.String()))
	}
	w.reconcile("safe-mode", "it is no longer suspended", suspended...)
	for name, text := range w.Env.Guard.Panics() {
		panicked = append(panicked, system("task-panic", name, alert.Critical, text))
	}
	w.reconcile("task-panic", "the task has had no recent panic on this leader", panicked...)
}
