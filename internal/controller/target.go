package controller

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	// trialInterval is the time between two trials of the kinds of ping that were never answered.
	trialInterval = 10 * time.Second
	// maxBurstBackoff bounds the time between two trials of a burst.
	maxBurstBackoff = time.Hour
)

// outsideTarget checks the link to the gateway or to one of health.targets for silence, a wrong MTU
// and packet loss. On a healthy link, a check is one ping.
type outsideTarget struct {
	address netip.Addr
	ping    pinger
	// connect replaces the small ping for a TCP target, and is nil for others.
	connect  probe
	answered *answeredPings
	// suspected returns when something other than a ping last suggested a faulty network.
	suspected func() time.Time

	// reached is set by the first answer since this controller started.
	reached atomic.Bool
	// silent and dropsFull are the last check's failures. A ping that is expected to fail is not resent.
	silent, dropsFull atomic.Bool
	loss              lossMeter

	trying         sync.Mutex // held during a trial; guards what follows
	nextTrial      time.Time
	nextBurstTrial time.Time
	burstBackoff   time.Duration
}

// check returns the most basic failure of the link.
func (t *outsideTarget) check(ctx context.Context) error {
	var trial sync.WaitGroup
	defer trial.Wait()
	expectsFull := t.answered.has(t.address, fullPing)
	expectsBurst := t.answered.has(t.address, burstPing)
	if !expectsFull || !expectsBurst {
		trial.Go(func() { t.tryUnanswered(ctx) })
	}

	began := time.Now()
	carriesFull, err := t.reach(ctx, expectsFull)
	if errors.Is(ctx.Err(), context.Canceled) { // other targets have made the quorum
		return ctx.Err()
	}
	t.loss.pinged(err == nil && time.Since(began) < resendInterval)
	t.silent.Store(err != nil)
	if err != nil {
		return err
	}
	t.reached.Store(true)

	dropsFull := expectsFull && !carriesFull
	t.dropsFull.Store(dropsFull)
	if expectsBurst && !dropsFull && t.loss.due(t.suspected()) {
		t.measureLoss(ctx)
	}
	switch {
	case t.loss.foundLoss():
		return futago.Errorf(futago.CodeUnavailable, "%s answers only some pings", t.address).
			WithAction("check this host's cable and switch port for packet loss")
	case dropsFull:
		return futago.Errorf(futago.CodeUnavailable, "%s answers small packets, but no longer those of %d bytes", t.address, fullPacket).
			WithAction("check the MTU of this host's interface and switch port")
	default:
		return nil
	}
}

// reach fails if the target is silent. It begins with a full packet, whose answer saves the small one.
func (t *outsideTarget) reach(ctx context.Context, expectsFull bool) (carriesFull bool, _ error) {
	basic := t.ping.small
	if t.connect != nil {
		basic = t.connect
	}
	if t.silent.Load() {
		err := basic(ctx)
		if err != nil {
			return false, err
		}
	}
	carriesFull = expectsFull && answersPromptly(ctx, t.ping.full)
	if carriesFull && t.connect == nil {
		return true, nil
	}
	var resent sync.WaitGroup
	if expectsFull && !carriesFull && !t.dropsFull.Load() {
		resent.Go(func() { carriesFull = resend(ctx, t.ping.full) == nil })
	}
	err := resend(ctx, basic)
	resent.Wait()
	return carriesFull, err
}

func (t *outsideTarget) measureLoss(ctx context.Context) {
	began := time.Now()
	replies := t.ping.burst(ctx)
	// A burst that was cut short lacks its last replies, as under a rate limit.
	if ctx.Err() == nil || replies.lossy() {
		t.loss.record(began, replies)
	}
}

// tryUnanswered finds out whether the target answers full packets and bursts.
func (t *outsideTarget) tryUnanswered(checking context.Context) {
	if !t.trying.TryLock() {
		return
	}
	defer t.trying.Unlock()
	now := time.Now()
	if now.Before(t.nextTrial) {
		return
	}
	t.nextTrial = now.Add(trialInterval)
	// Only the check's deadline ends a trial. Otherwise a quorum of nearer targets would end every one.
	deadline, _ := checking.Deadline()
	ctx, cancel := context.WithDeadline(context.WithoutCancel(checking), deadline)
	defer cancel()

	if !t.answered.has(t.address, fullPing) && answersPromptly(ctx, t.ping.full) {
		t.answered.add(t.address, fullPing)
	}
	burstDue := !t.answered.has(t.address, burstPing) && !now.Before(t.nextBurstTrial)
	if !burstDue || !answersPromptly(ctx, t.ping.small) {
		return
	}
	if t.ping.burst(ctx).complete() {
		t.answered.add(t.address, burstPing)
	}
	t.burstBackoff = min(max(2*t.burstBackoff, trialInterval), maxBurstBackoff)
	t.nextBurstTrial = now.Add(t.burstBackoff)
}

func answersPromptly(ctx context.Context, ping probe) bool {
	ctx, cancel := context.WithTimeout(ctx, resendInterval)
	defer cancel()
	return ping(ctx) == nil
}
