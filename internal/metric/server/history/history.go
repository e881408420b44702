// Package history maintains the metric history on the leader. The recorder writes samples to
// the log, and the compactor rewrites them as blocks and enforces their retention.
package history

import (
	"context"
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// sampleLog reads a replica's history and changes it through the log.
type sampleLog struct {
	*timeseries.DB
	propose  func(context.Context, entry.WriteSamples) error
	announce func(context.Context, retention.Deletion) error
}

func logOf(env task.Env, r *task.Replica) sampleLog {
	return sampleLog{r.Metrics, func(ctx context.Context, e entry.WriteSamples) error {
		return env.Propose(ctx, r, task.NewID(), command.Of(e))
	}, func(ctx context.Context, d retention.Deletion) error {
		return env.Announce(ctx, r, d)
	}}
}

func (l sampleLog) limits(ctx context.Context) (retention.MetricLimits, error) {
	p, _, err := retention.Policies.Records().Get(ctx, l.Records, retention.PolicyName)
	return p.Metrics.WithDefaults(), err
}

// sequence is a document that is written with every change. After an error, open it again.
type sequence[T any] struct {
	log   sampleLog
	class record.Class[T]
	name  string
	step  uint64
	doc   T
}

func openSequence[T any](ctx context.Context, l sampleLog, class record.Class[T], name string) (*sequence[T], error) {
	b, err1 := record.Begin(ctx, l.Records, name)
	doc, _, err2 := class.Get(ctx, l.Records, name)
	return &sequence[T]{l, class, name, b.Step, doc}, errors.Join(err1, err2)
}

func (s *sequence[T]) write(ctx context.Context, c samples.Change, with ...record.Doc) error {
	b := record.Batch{Sequence: s.name, Step: s.step, Writes: with}
	if err := s.class.Put(&b, s.name, s.doc); err != nil {
		return err
	}
	s.step++
	return s.log.propose(ctx, entry.WriteSamples{Records: b, Change: c})
}

// The outcomes of a sample.
const (
	stored       = "stored"
	overLimit    = "series_limit"
	outOfRange   = "out_of_range"
	overloaded   = "overload"
	withoutSpace = "disk_full"
	duplicate    = "duplicate"
)

// Counter registers the count of samples, or returns that of an earlier leadership term.
func Counter(r prometheus.Registerer) *prometheus.CounterVec {
	c := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "futago_samples_total", Help: "Samples that this manager stored as leader, or refused, by outcome.",
	}, []string{"outcome"})
	twice, _ := errors.AsType[prometheus.AlreadyRegisteredError](r.Register(c))
	if earlier, ok := twice.ExistingCollector.(*prometheus.CounterVec); ok {
		return earlier
	}
	c.WithLabelValues(stored)
	return c
}
