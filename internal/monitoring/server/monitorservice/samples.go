package monitorservice

import (
	"context"
	"net/url"
	"time"

	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/metric/server/history"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/server/forwarding"
	"github.com/futago/futago/internal/task"
)

// SeriesCensus returns the leader's count of series. It fails on the standby.
func (s Service) SeriesCensus(ctx context.Context) (timeseries.Census, error) {
	l := s.Term()
	if l == nil {
		return timeseries.Census{}, s.NotLeading()
	}
	return l.Samples.Census(ctx)
}

// committedSamples names the log entry up to which a copy has all samples that the leader had held back.
type committedSamples struct {
	Index uint64 `json:"index"`
}

var heldSamplesQuery = serve.Query[committedSamples]{Path: "/peer/v1/held-samples", What: "the newest samples"}

const (
	// allSamples is the parameter that also asks for the samples of the last second, and waits for them.
	allSamples = "all"
	// commitTimeout is how long a backup waits for them. It must also be possible without a quorum.
	commitTimeout = 5 * time.Second
)

// answerHeldSamples commits the samples that the leader has held back.
func (s Service) answerHeldSamples(ctx context.Context, params url.Values) (committedSamples, error) {
	l := s.Term()
	if l == nil {
		return committedSamples{}, s.NotLeading()
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return committedSamples{}, err
	}
	if params.Has(allSamples) {
		err = l.Samples.AwaitQueued(ctx)
	} else {
		l.Samples.CatchUp(ctx)
	}
	return committedSamples{Index: replica.Machine.Applied().Index}, err
}

// CommitSamples waits until this manager's copy has every sample that the leader has now.
func (s Service) CommitSamples(ctx context.Context) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	committed, err := heldSamplesQuery.Ask(ctx, s.Host, url.Values{allSamples: {"true"}}, s.answerHeldSamples)
	if err != nil {
		return err
	}
	task.AwaitApplied(ctx, replica.Machine, committed.Index)
	return ctx.Err()
}

// awaitHeldSamples waits briefly until this manager's copy has the samples that the leader has held back.
func (s Service) awaitHeldSamples(ctx context.Context, replica *task.Replica) {
	ctx, cancel := context.WithTimeout(ctx, history.MaxCatchUp)
	defer cancel()
	committed, err := heldSamplesQuery.Ask(ctx, s.Host, nil, s.answerHeldSamples)
	if err != nil {
		return // there is no leader, or one of a release that holds nothing back
	}
	task.AwaitApplied(ctx, replica.Machine, committed.Index)
}

// MetricHistory returns this manager's copy of the history. The leader first commits the samples that it has held back.
func (s Service) MetricHistory(ctx context.Context) (timeseries.Source, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return timeseries.Source{}, err
	}
	s.awaitHeldSamples(ctx, replica)
	nodes, err := replica.Repository(ctx)
	return timeseries.Source{DB: replica.Metrics, Nodes: nodes}, err
}

// DestinationStatus returns how far each destination is behind.
func (s Service) DestinationStatus(ctx context.Context) ([]destination.Status, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return forwarding.Statuses(ctx, replica, s.Env.Now())
}
