package alert

import (
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

// Message is one notification, and the default body of a webhook.
type Message struct {
	// ID is the same in every attempt, on either manager.
	ID      string    `json:"id"`
	Status  string    `json:"status" enum:"firing,resolved,removed,info"`
	Route   string    `json:"route"`
	Channel string    `json:"channel"`
	At      time.Time `json:"at"`
	// Digest says that a rate limit or a backlog has merged several notifications.
	Digest bool     `json:"digest,omitempty"`
	Alerts []Notice `json:"alerts"`
	// Upgrade says that it lists what an upgrade has brought to light. Unlisted counts the alerts that it has no room for.
	Upgrade  bool `json:"upgrade,omitzero" since:"9"`
	Unlisted int  `json:"unlisted,omitzero" since:"9"`
	// Done names the parts that earlier attempts finished, such as a mail's recipients.
	Done []string `json:"-"`
	// Only, if set, names the recipients of this attempt. The others await an earlier message.
	Only []string `json:"-"`
	// ValidUntil, if set, is a time before which a receiver that forgets gets its open alerts again.
	ValidUntil time.Time `json:"-"`
	// Groups is set for a channel with [Traits.Grouped].
	Groups Groups `json:"-"`
	// RenewsToken says that nothing is sent, and only the channel's refresh token is used.
	RenewsToken bool `json:"-"`
}

// The statuses of a message. It is Resolved if all its alerts are, "removed" if they are closed but not all resolved,
// and "info" if none is a problem or its end.
const (
	Firing   = "firing"
	Resolved = "resolved"
)

// The reasons of a notice whose alert ended without a recovery, besides "removed".
const (
	// Expired says that the time which its source allows for another occurrence has passed.
	Expired = "expired"
	// Closed says that an operator ended it.
	Closed = "closed"
)

// Acknowledged is the reason of a notice that only says who has taken an alert.
const Acknowledged = "acknowledged"

// Notice is an alert as a message reports it. The priority of a recovery is OK.
type Notice struct {
	ID uint64 `json:"id"`
	Subject
	Priority Priority `json:"priority"`
	// Previous is the priority that this channel was last told.
	Previous Priority     `json:"previous,omitempty"`
	Message  string       `json:"message"`
	Fact     *futago.Fact `json:"fact,omitzero" doc:"What the message says, for programs."`
	Session  string       `json:"session,omitzero" doc:"The job session that the message is about."`
	Since    time.Time    `json:"since"`
	Reason   string       `json:"reason" enum:"new,changed,again,reminder,escalation,acknowledged,resolved,expired,closed,removed,info"`
	NoData   bool         `json:"no_data,omitempty"`
	Flapping bool         `json:"flapping,omitempty"`
	Detail   string       `json:"detail,omitzero"`
	Unit     string       `json:"unit,omitzero"`
	// Labels are stored only if they are Prometheus's; see [Notice.AllLabels].
	Labels      map[string]string `json:"labels,omitzero"`
	Annotations map[string]string `json:"annotations,omitzero"`
	// MoreLabels are those of a scrape's series. For an Alertmanager, they are [Alert.Forwarded].
	MoreLabels map[string]string `json:"more_labels,omitzero"`
	Beside     bool              `json:"beside,omitzero" doc:"It opened beside the item's other problem, so it has the label concern and its own fingerprint."`
	// Reopens says that the receiver's incident may be acknowledged, although the alert no longer is.
	Reopens bool `json:"reopens,omitzero"`
	// Group is that of [Notified].
	Group string `json:"group,omitzero"`
	Owner string `json:"owner,omitzero" doc:"Who has acknowledged it."`
	// ChangedAt is when the reported occurrence, change of priority or end took place; see [Notice.At].
	ChangedAt time.Time `json:"changed_at,omitzero"`
	FirstSeen time.Time `json:"first_seen,omitzero" doc:"The first check that showed the problem, if that was before since."`
	// EndedAt is set in a recovery or removal, and if the problem is already over.
	EndedAt time.Time `json:"ended_at,omitzero"`
	// Origin is set for a job channel, if the sender of the alert's event is not accepted.
	Origin Origin `json:"origin,omitzero" since:"9"`
	// Onset is that of the [Signal]. It is not stored.
	Onset time.Time `json:"-"`
	// MayRepeat says that a lost part of the history may have started a job for the same change.
	MayRepeat bool `json:"-"`
	Context
}

// At is the time of what the notice reports. Since is that of the alert's first problem.
func (n Notice) At() time.Time {
	if n.ChangedAt.IsZero() {
		return n.Since
	}
	return n.ChangedAt
}

// BaseName is the name without the "@2" that numbers related rules.
func (n Notice) BaseName() string {
	if base, numbered := strings.CutSuffix(strings.TrimRight(n.Name, "0123456789"), "@"); numbered && n.Source == FromRule {
		return base
	}
	return n.Name
}

// SessionPointer precedes the session's ID at the end of a job alert's message.
const SessionPointer = "; see futago session show "

// saying replaces the notice's message.
func (n *Notice) saying(f *futago.Fact) { n.Message, n.Fact = fact.Text(f), fact.Bounded(f) }

// Label is the priority as people read it: an alert that expired, or was acknowledged or closed by hand, says so.
func (n Notice) Label() Priority {
	if n.Reason == Expired || n.Reason == Closed || n.Reason == Acknowledged {
		return Priority(n.Reason)
	}
	if n.Priority == OK && fact.Is(n.Fact, alertfact.FailedAgain) {
		return "failed again"
	}
	if n.Priority == OK && fact.Is(n.Fact, alertfact.PartlyOK) {
		return "partly ok"
	}
	return n.Priority
}
