package catalog

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

const (
	// maxReported is how many findings of one sort the status has.
	maxReported = 10
	// scanPatience is how long a status waits for a review before it uses the previous one.
	scanPatience = 200 * time.Millisecond
	// scanRest times the duration of a review passes before the next one, if it took that long.
	scanRest = 20
)

// Reviews adds the findings about the stored configuration to a manager's status. The zero value is ready.
type Reviews struct {
	mu        sync.Mutex
	notBefore time.Time
	done      chan struct{} // of the latest review
	running   bool
	last      *review
	err       error
}

// Report waits briefly for a review of the last commit. Otherwise it reports the previous one.
func (s *Reviews) Report(ctx context.Context, r *task.Replica, st *futago.ClusterStatus) {
	select {
	case <-s.start(context.WithoutCancel(ctx), r):
	case <-time.After(scanPatience):
	case <-ctx.Done():
	}
	s.mu.Lock()
	last, err := s.last, s.err
	s.mu.Unlock()
	if err != nil {
		clusterfact.AdviseText(st, "the configuration cannot be checked: "+err.Error())
	}
	if last != nil {
		last.addTo(st)
	}
}

// start begins a review unless one is in progress or a slow one has just ended. It returns the end of the latest.
func (s *Reviews) start(ctx context.Context, r *task.Replica) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	began := time.Now()
	if s.running || began.Before(s.notBefore) {
		return s.done
	}
	s.running, s.done = true, make(chan struct{})
	go func() {
		last, err := sharedReview.Of(r).Get(ctx, r)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.last, s.err, s.running = last, err, false
		if took := time.Since(began); took > scanPatience {
			s.notBefore = time.Now().Add(scanRest * took)
		}
		close(s.done)
	}()
	return s.done
}

func (v *review) addTo(st *futago.ClusterStatus) {
	if v.unchecked != nil {
		clusterfact.AdviseText(st, "references cannot be checked: "+v.unchecked.Error())
	}
	for _, l := range v.broken[:min(len(v.broken), maxReported)] {
		clusterfact.AdviseText(st, l.Missing())
	}
	if more := len(v.broken) - maxReported; more > 0 {
		clusterfact.AdviseText(st, fmt.Sprintf("%d more references lead nowhere: see futago references", more))
	}
	clusterfact.Advise(st, v.advice...)
	if len(v.passwords) > 0 {
		clusterfact.Advise(st, clusterfact.PasswordsInCommands.New(strings.Join(v.passwords, ", ")))
	}
	for _, u := range v.unreadable {
		clusterfact.Add(st, u.finding())
		for _, name := range u.Names {
			st.UnreadableSecrets = append(st.UnreadableSecrets, strings.TrimSuffix(u.Kind.Plural, "/"+name)+"/"+name)
		}
	}
}
