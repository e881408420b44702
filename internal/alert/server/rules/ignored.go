package rules

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/task"
)

const (
	ignoredAlert = "sender-ignored"
	// ignoredInterval is how often an open alert is brought up to date.
	ignoredInterval = 10 * time.Second
	senderSeparator = ", "
)

// IgnoredSenders is the leader task that names the senders whose events could not start a job or end an alert.
// Its one alert ends when all of them are accepted.
type IgnoredSenders struct {
	Env     task.Env
	Sink    alert.Sink
	Ignored *origin.Ignored
}

// Run works until ctx is done.
func (w IgnoredSenders) Run(ctx context.Context) { w.Env.Loop(ctx, "ignored senders", w.serve) }

func (w IgnoredSenders) serve(ctx context.Context, r *task.Replica) error {
	isOpen, err := w.report(ctx, r)
	if err != nil {
		return err
	}
	if isOpen {
		task.Sleep(ctx, ignoredInterval)
		return nil
	}
	select {
	case <-w.Ignored.News():
	case <-r.Closed:
	case <-ctx.Done():
	}
	return nil
}

func (w IgnoredSenders) report(ctx context.Context, r *task.Replica) (isOpen bool, _ error) {
	gate, err := r.OriginGate(ctx)
	if err != nil || gate == nil {
		return false, err
	}
	alerts, err := r.Alerts(ctx, w.Sink, ignoredAlert)
	if err != nil {
		return false, err
	}
	subject := alert.Subject{Source: alert.FromSystem, Name: ignoredAlert}
	var senders []netip.Addr
	for text := range strings.SplitSeq(fact.Arg(alerts.Get(subject).Fact, "senders"), senderSeparator) {
		if a, err := netip.ParseAddr(text); err == nil {
			senders = append(senders, a)
		}
	}
	var names []string
	for _, a := range append(senders, w.Ignored.Take()...) {
		if !gate.AcceptsAddress(a) && !slices.Contains(names, a.String()) && len(names) < origin.MaxIgnored {
			names = append(names, a.String())
		}
	}
	if len(names) == 0 {
		alerts.Recover(subject, alertfact.SendersAccepted.New())
		return false, alerts.Commit(ctx)
	}
	first := netip.MustParseAddr(names[0])
	problem := alertfact.SendersIgnored.New(strings.Join(names, senderSeparator), netip.PrefixFrom(first, first.BitLen()).String())
	alerts.Update(alert.Signal{Subject: subject, Priority: alert.Warning}.Saying(problem))
	return true, alerts.Commit(ctx)
}
