package alerting

import (
	"context"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// retire closes, without a recovery, the alerts of a name whose objects no longer exist.
func (w *watch) retire(name, message string, exists func(key string) bool) {
	for s := range w.open {
		if s.Name == name && !exists(s.Key) {
			delete(w.open, s)
			w.signals = append(w.signals, alert.Signal{Subject: s, Priority: alert.Removed, Message: message})
		}
	}
}

// groups reports the failover groups that need an operator. One that the status lacks, because
// it could not be read, keeps its alert.
func (w *watch) groups(ctx context.Context, st futago.ClusterStatus) error {
	defined, err := w.replica.Store.Groups(ctx)
	if err != nil {
		return err
	}
	var down []alert.Signal
	for _, g := range defined {
		s := system("group-down", g.Name, alert.Critical, "")
		if i := slices.IndexFunc(st.Groups, func(p futago.GroupPlace) bool { return p.Group == g.Name }); i >= 0 {
			s.Message = st.Groups[i].Needs
		} else if w.open[s.Subject] != "" {
			down = append(down, s)
		}
		if s.Message != "" {
			down = append(down, s)
		}
	}
	w.retire("group-down", "the group was removed", func(name string) bool {
		return slices.ContainsFunc(defined, func(g futago.Group) bool { return g.Name == name })
	})
	w.reconcile("group-down", "the group no longer needs an operator", down...)
	return nil
}
