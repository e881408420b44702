package sso

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// reviewInterval is how long a user who was removed at the provider can keep a session.
const reviewInterval = 5 * time.Minute

// Reviewer asks the provider whether the users of sessions still exist and have their groups.
// Only the leader has one, because a refresh token may be valid for a single use.
type Reviewer struct {
	Service
	// Ended, if set, is told why the provider has ended a user's session.
	Ended func(user, reason string)

	asked    map[string]time.Time // by session
	failures map[string]string    // of the last check, by session
}

// Review is the outcome of one round.
type Review struct {
	// Sessions counts those that depend on the provider's answers.
	Sessions int
	// Answered counts the sessions that the provider has confirmed or refused.
	Answered int
	// Failure is why a session could not be checked when it was last due. Such a session continues.
	Failure string
}

// Round deletes the sessions that have ended as of expiry, and checks those that are due.
func (r *Reviewer) Round(ctx context.Context, expiry time.Time) (review Review, _ error) {
	all, err := sessions.Scan(ctx, r.Records, record.Range{})
	if len(all) == 0 || err != nil {
		return review, err
	}
	p, err := r.Provider(ctx)
	if err != nil {
		return review, err
	}
	var due []session
	asked := map[string]time.Time{}
	for _, s := range all {
		switch {
		case s.ended(p, expiry):
			if err := r.End(ctx, s.ID); err != nil {
				return review, err
			}
		case s.RefreshToken != "":
			review.Sessions++
			last, known := r.asked[s.ID]
			if !known {
				last = s.Started
			}
			if r.Now().Sub(last).Abs() >= reviewInterval {
				last, due = r.Now(), append(due, s)
			}
			asked[s.ID] = last
		}
	}
	r.asked = asked
	maps.DeleteFunc(r.failures, func(id, _ string) bool { return asked[id].IsZero() })
	if due != nil {
		err = r.checkAll(ctx, p, due, &review)
	}
	for _, failure := range r.failures {
		review.Failure = max(review.Failure, failure)
	}
	return review, err
}

func (r *Reviewer) checkAll(ctx context.Context, p *Provider, due []session, review *Review) error {
	if r.failures == nil {
		r.failures = map[string]string{}
	}
	var c *client
	failure := resource.Open(p, r.Keys)
	if failure == nil {
		c, failure = connect(ctx, p, r.Now)
	}
	if failure != nil {
		for _, s := range due {
			r.failures[s.ID] = p.cause(failure)
		}
		return ctx.Err()
	}
	for _, s := range due {
		next, failure := r.renew(ctx, c, s)
		if failure != nil {
			r.failures[s.ID] = p.cause(failure)
		} else {
			delete(r.failures, s.ID)
			review.Answered++
		}
		if err := r.store(ctx, s, next); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// renew returns a session as it is now. One that has ended has no groups. Even after a
// failure, it may have a new refresh token.
func (r *Reviewer) renew(ctx context.Context, c *client, s session) (session, error) {
	old, err := r.Keys.Open(futago.Secret(s.RefreshToken))
	if err != nil {
		return session{}, err
	}
	t, err := c.refresh(ctx, old)
	if peer.OfOAuth(errorCode(err)) == peer.ItemRefused {
		r.report(s, strings.ReplaceAll(c.cause(err), old, futago.Masked))
		return session{}, nil
	}
	if err != nil {
		return s, err
	}
	if t.RefreshToken != old && usable(t.RefreshToken) {
		if err := r.seal(&s, t.RefreshToken); err != nil {
			return session{}, err
		}
	}
	who, err := c.identify(ctx, t, &s)
	if err == nil {
		r.setGroups(&s, who)
	}
	if len(s.Groups) == 0 {
		r.report(s, who.arrived)
	}
	return s, err
}

func (r *Reviewer) report(s session, reason string) {
	if r.Ended != nil {
		r.Ended(s.User, reason)
	}
}

var errSignedOut = errors.New("the session no longer exists")

// store writes a renewed session, unless its user has signed out meanwhile.
func (r *Reviewer) store(ctx context.Context, old, next session) error {
	if len(next.Groups) == 0 {
		return r.End(ctx, old.ID)
	}
	if next.RefreshToken == old.RefreshToken && slices.Equal(next.Groups, old.Groups) && next.GroupsInToken == old.GroupsInToken {
		return nil
	}
	err := r.Write(ctx, func(b *record.Batch) error {
		_, found, err := sessions.Get(ctx, r.Records, next.ID)
		switch {
		case err != nil:
			return err
		case !found:
			return errSignedOut
		}
		return sessions.Put(b, next.ID, next)
	})
	if errors.Is(err, errSignedOut) {
		return nil
	}
	return err
}
