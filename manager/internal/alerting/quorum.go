package alerting

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/manager/internal/task"
)

const (
	// quorumGrace is longer than an election on every timing profile.
	quorumGrace = 15 * time.Second
	alarmRetry  = 30 * time.Second
)

// WatchQuorum runs on every manager. Without a leader nothing can enter the outbox, so the
// manager itself tells each routed channel once, and once more when there is a leader again.
func WatchQuorum(ctx context.Context, env task.Env, courier Courier) {
	var (
		view    = watchConfig()
		cfg     = new(config) // kept while the replica is closed
		lost    time.Time
		over    chan struct{} // of the current alarm, if any
		senders sync.WaitGroup
	)
	defer senders.Wait()
	for task.Sleep(ctx, time.Second); ctx.Err() == nil; task.Sleep(ctx, time.Second) {
		replica, cause := env.Replica()
		led := false
		if cause == nil {
			_, led = replica.Raft.Leader()
			if fresh, err := view.Get(ctx, replica); err == nil {
				cfg = fresh
			}
		}
		switch {
		case led:
			if over != nil {
				close(over)
			}
			lost, over = time.Time{}, nil
		case lost.IsZero():
			lost = env.Now()
		case over == nil && env.Now().Sub(lost) >= quorumGrace:
			over = make(chan struct{})
			s := system("no-quorum", string(env.Member), alert.Critical,
				fmt.Sprintf("manager %s has no quorum and cannot monitor, alert or run jobs; see futago status", env.Member))
			n := alert.Notice{Subject: s.Subject, Priority: s.Priority, Message: s.Message, Since: lost.UTC(), Reason: "new"}
			for _, name := range cfg.Channels(env.Now(), &alert.Alert{Subject: s.Subject, Priority: s.Priority}) {
				a := alarm{env, courier, name, cfg.channels[name], over}
				senders.Go(func() { a.run(ctx, n) })
			}
		}
	}
}

// alarm is one loss of quorum on one channel.
type alarm struct {
	env     task.Env
	courier Courier
	name    string
	channel []byte
	over    <-chan struct{}
}

func (a alarm) run(ctx context.Context, n alert.Notice) {
	if !a.send(ctx, alert.Firing, n, a.over) {
		return
	}
	select {
	case <-a.over:
	case <-ctx.Done():
		return
	}
	n.Previous, n.Priority, n.Reason, n.Message = n.Priority, alert.OK, alert.Resolved, "manager "+n.Key+" has a quorum again"
	ctx, cancel := context.WithTimeout(ctx, time.Hour)
	defer cancel()
	a.send(ctx, alert.Resolved, n, nil)
}

// send retries until the message is delivered or stop is closed.
func (a alarm) send(ctx context.Context, status string, n alert.Notice, stop <-chan struct{}) bool {
	m := alert.Message{ID: task.NewID().String(), Status: status, Channel: a.name, At: a.env.Now().UTC(), Alerts: []alert.Notice{n}}
	for {
		err := a.courier.send(ctx, a.channel, m)
		if err == nil {
			return true
		}
		a.env.Log.Warn("cannot send the quorum alarm", "channel", a.name, "err", err)
		select {
		case <-time.After(alarmRetry):
		case <-stop:
			return false
		case <-ctx.Done():
			return false
		}
	}
}
