package peer

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Verdict is what a failed delivery to a channel or destination says about its receiver.
type Verdict int

const (
	// Down says that the receiver did not answer, or is out of order. It may have kept what it was sent.
	Down Verdict = iota
	// Busy says that it takes nothing for now.
	Busy
	// Locked says that it refuses the credential.
	Locked
	// Refused says that it objects to the item, or to the account. Only its replies to other items show which.
	Refused
)

// Failure is the meaning of a reply that accepts nothing.
type Failure struct {
	Verdict Verdict
	// RetryAfter is the pause that the receiver asks for, or 0.
	RetryAfter time.Duration
	// Forbidden marks a refusal by a permission or a filter. An operator can lift that, so it never makes an item unacceptable.
	Forbidden bool
}

// The statuses with which receivers object to an item's content, and those with which filters in front of them do.
var (
	objections   = []int{http.StatusBadRequest, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity}
	prohibitions = []int{http.StatusForbidden, http.StatusNotAcceptable, http.StatusUnavailableForLegalReasons}
)

// OfHTTP judges an HTTP reply that is no success.
func OfHTTP(status int, header http.Header, body []byte) Failure {
	f := Failure{RetryAfter: retryAfter(header, body)}
	switch {
	case status == http.StatusUnauthorized:
		f.Verdict = Locked
	case status == http.StatusTooManyRequests, f.RetryAfter > 0:
		f.Verdict = Busy
	case slices.Contains(objections, status):
		f.Verdict = Refused
	case slices.Contains(prohibitions, status):
		f.Verdict, f.Forbidden = Refused, true
	}
	return f
}

// retryAfter prefers the body, because Discord's header has milliseconds unless the URL names a version.
func retryAfter(header http.Header, body []byte) time.Duration {
	var reply struct {
		Seconds  float64 `json:"retry_after"`
		Telegram struct {
			Seconds float64 `json:"retry_after"`
		} `json:"parameters"`
	}
	_ = json.Unmarshal(body, &reply) // most bodies have neither
	seconds := max(reply.Seconds, reply.Telegram.Seconds)
	if seconds <= 0 {
		if at, err := http.ParseTime(header.Get("Retry-After")); err == nil {
			return min(max(time.Until(at), 0), MaxRetryAfter)
		}
		whole, _ := strconv.ParseUint(header.Get("Retry-After"), 10, 32)
		seconds = float64(whole)
	}
	return time.Duration(min(seconds, MaxRetryAfter.Seconds()) * float64(time.Second))
}

// OfSMTP judges a mail server's negative reply. afterData says that the server had read the mail.
func OfSMTP(code int, text string, afterData bool) Failure {
	// The subject of the enhanced status code (RFC 3463) says what the server objects to.
	status, _, _ := strings.Cut(text, " ")
	subject := func(prefix string) bool { return strings.HasPrefix(status, prefix) }
	isTooLarge := status == "5.2.3" || status == "5.3.4"
	isOfTheAccount := subject("5.1.") || subject("5.2.") || subject("5.3.") || subject("5.4.") || subject("5.5.")
	switch {
	case code/100 == 4, status == "5.4.5": // Gmail's daily limit
		return Failure{Verdict: Busy}
	case code == 530, code == 534, code == 535, code == 538:
		return Failure{Verdict: Locked}
	case code/100 == 5 && afterData && (isTooLarge || !isOfTheAccount):
		return Failure{Verdict: Refused}
	}
	return Failure{}
}

// MaxRetryAfter is the longest pause that a receiver can ask for.
const MaxRetryAfter = time.Hour

const (
	minPause = time.Second
	// maxPause is the longest time between the attempts at a receiver that is down or busy, and rarePause
	// that at one which refuses.
	maxPause  = 30 * time.Second
	rarePause = 5 * time.Minute
	// lockedPause is the least pause after a credential was refused twice, because servers lock accounts.
	lockedPause = time.Minute
	// busyPatience is how long a receiver may be busy before anybody is told.
	busyPatience = 2 * time.Minute
	// Other failures are told once there are lastingFailures of them, over patience. A receiver that restarts loses nothing.
	patience        = time.Minute
	lastingFailures = 3
)

// Lasts reports whether a number of failures in a row, over a time, needs an operator.
func Lasts(failures int, over time.Duration) bool {
	return failures >= lastingFailures && over >= patience
}

// Receiver is what its last replies have shown about the receiver of a channel or destination.
// The zero value is one that works.
type Receiver struct {
	// Failures counts the attempts since it last took something. The first was at FailingSince.
	Failures     int
	FailingSince time.Time
	// PausedUntil is the time of the next attempt at a receiver that is busy or locked.
	PausedUntil time.Time
	// RetryAt is the earliest time to repeat any item that has failed, and ProbeAt one that was refused.
	RetryAt, ProbeAt time.Time

	last      Failure
	lastSince time.Time // of the first failure in a row with that verdict
	repeated  bool      // the failure before it had the same verdict
	// throttledFor is how long it was last busy, and throttledUntil when that ended.
	throttledFor   time.Duration
	throttledUntil time.Time
}

// Doubt is what is known against one item.
type Doubt struct{ strikes int }

// Suspected reports whether one more refusal can make the item unacceptable.
func (d Doubt) Suspected() bool { return d.strikes > 0 }

// Unacceptable reports whether the receiver refuses the item for its content. Only then may it be dropped.
func (d Doubt) Unacceptable() bool { return d.strikes > 1 }

// Took records that the receiver has accepted something, which ends every pause.
func (r *Receiver) Took() {
	if r.last.Verdict == Busy && !r.PausedUntil.IsZero() {
		r.throttledFor, r.throttledUntil = r.PausedUntil.Sub(r.FailingSince), r.PausedUntil
	}
	*r = Receiver{throttledFor: r.throttledFor, throttledUntil: r.throttledUntil}
}

// Resume ends every pause, without taking the receiver for repaired.
func (r *Receiver) Resume() {
	r.PausedUntil, r.RetryAt, r.ProbeAt, r.lastSince = time.Time{}, time.Time{}, time.Time{}, time.Time{}
}

// Failed records a failed attempt at an item. A refusal counts against the item only if the attempt before
// it has not failed, because a receiver that is over its quota refuses one item after another.
// The pauses double, however many items are tried.
func (r *Receiver) Failed(now time.Time, f Failure, item *Doubt) {
	if r.Failures == 0 {
		r.FailingSince = now
		if f.Verdict == Refused && !f.Forbidden {
			item.strikes++
		}
	}
	r.repeated = r.Failures > 0 && f.Verdict == r.last.Verdict
	if !r.repeated || r.lastSince.IsZero() {
		r.lastSince = now
	}
	r.Failures++
	r.last = f
	pause := max(now.Sub(r.lastSince), minPause)
	switch f.Verdict {
	case Down:
		r.RetryAt = now.Add(min(pause, maxPause))
	case Busy:
		if f.RetryAfter == 0 && now.Sub(r.throttledUntil) < busyPatience { // it is the same limit again
			pause = max(pause, r.throttledFor/2)
		}
		r.PausedUntil = now.Add(max(min(pause, busyLimit(now.Sub(r.lastSince))), f.RetryAfter))
	case Locked:
		if r.repeated { // the first refusal may be that of a token which has just expired
			pause = max(pause, lockedPause)
		}
		r.PausedUntil = now.Add(max(min(pause, rarePause), f.RetryAfter))
	case Refused:
		r.ProbeAt = now.Add(min(pause, rarePause))
	}
}

// busyLimit is the longest pause for a receiver that names none. After an hour, it is over a quota.
func busyLimit(busyFor time.Duration) time.Duration {
	if busyFor > time.Hour {
		return rarePause
	}
	return maxPause
}

// NextAttempt returns when the item that has failed last may be sent again.
func (r *Receiver) NextAttempt() time.Time {
	switch r.last.Verdict {
	case Down:
		return r.RetryAt
	case Refused:
		return r.ProbeAt
	default:
		return r.PausedUntil
	}
}

// Paused reports whether the last reply was about the receiver's state, so that no item may be sent before PausedUntil.
func (r *Receiver) Paused() bool { return r.last.Verdict == Busy || r.last.Verdict == Locked }

// Stuck reports whether a receiver has taken nothing for so long that it needs an operator.
func (r *Receiver) Stuck(now time.Time) bool {
	if r.last.Verdict != Busy {
		return Lasts(r.Failures, now.Sub(r.FailingSince))
	}
	return now.Sub(r.FailingSince) >= busyPatience || r.last.RetryAfter > busyPatience
}

// Times returns the receiver's times, for a caller whose clock has stepped.
func (r *Receiver) Times() []*time.Time {
	return []*time.Time{&r.FailingSince, &r.PausedUntil, &r.RetryAt, &r.ProbeAt, &r.lastSince, &r.throttledUntil}
}
