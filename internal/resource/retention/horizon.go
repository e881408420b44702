package retention

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Name identifies one of the histories from which entries are deleted.
type Name string

// The histories.
const (
	Events    Name = "events"
	Alerts    Name = "alerts"
	Messages  Name = "messages"
	Runs      Name = "runs"
	Sessions  Name = "sessions"
	Samples   Name = "samples"
	Summaries Name = "summaries"
	Changes   Name = "changes"
)

// Horizon says from when a history is complete. It is committed before or with each deletion,
// so that nothing deleted is taken for never having happened.
type Horizon struct {
	History Name      `json:"history"`
	From    time.Time `json:"from"`
	// Shortened is up to when a size limit has deleted, and Limit the value that it had.
	Shortened time.Time `json:"shortened,omitzero"`
	Limit     int64     `json:"limit,omitempty"`
}

// StoredHorizons has one for each history that has lost entries.
const StoredHorizons record.Class[Horizon] = "history horizon"

// Deletion removes entries of a history, up to and including a time.
type Deletion struct {
	History Name
	Through time.Time
	// BySize says that a limit of size or count causes it.
	BySize bool
}

// Record adds the new horizon to a batch, if it has moved. It moves in whole minutes, so that
// continuous deletion needs few writes.
func (d Deletion) Record(ctx context.Context, r record.Reader, b *record.Batch) error {
	stored, _, err := StoredHorizons.Get(ctx, r, string(d.History))
	if err != nil {
		return err
	}
	h := stored
	h.History = d.History
	from := d.Through.UTC().Truncate(time.Minute).Add(time.Minute)
	if from.After(h.From) {
		h.From = from
	}
	if d.BySize {
		policy, _, err := Policies.Records().Get(ctx, r, PolicyName)
		if err != nil {
			return err
		}
		h.Limit = policy.termsOf(d.History, 0).limit
	}
	if d.BySize && from.After(h.Shortened) {
		h.Shortened = from
	}
	if h == stored {
		return nil
	}
	return StoredHorizons.Put(b, string(d.History), h)
}

// Horizons are those of all histories.
type Horizons []Horizon

// ReadHorizons returns the stored ones.
func ReadHorizons(ctx context.Context, r record.Reader) (Horizons, error) {
	return StoredHorizons.Scan(ctx, r, record.Range{})
}

// Gap says which of some histories are not complete from a time. It is nil if all are.
func (all Horizons) Gap(from time.Time, of ...Name) *futago.Fact {
	var gaps []*futago.Fact
	for _, h := range all {
		if slices.Contains(of, h.History) && from.Before(h.From) {
			gaps = append(gaps, alertfact.HistoryGap.New(h.History, h.From.Format(time.RFC3339)))
		}
	}
	return fact.All(gaps...)
}

// terms are what a policy states for one history: its longest age, and the size limit with its field.
type terms struct {
	days  int64
	field string
	limit int64
}

func (p HistoryPolicy) termsOf(history Name, keepRuns time.Duration) terms {
	runs, sessions := p.Runs.Ages(keepRuns)
	metrics := p.Metrics.WithDefaults()
	eventDays := p.Events.Days
	for _, r := range p.Events.Rules {
		eventDays = max(eventDays, r.Days)
	}
	alerts := terms{cmp.Or(p.Alerts.Days, DefaultDays), "alerts.max_count", p.Alerts.MaxCount}
	return map[Name]terms{
		Events:    {eventDays, "events.max_mib", p.Events.MaxMiB},
		Alerts:    alerts,
		Messages:  alerts,
		Runs:      {int64(runs / Day), "runs.max_mib", p.Runs.MaxMiB},
		Sessions:  {int64(sessions / Day), "runs.max_mib", p.Runs.MaxMiB},
		Samples:   {metrics.Days, "metrics.max_mib", metrics.MaxMiB},
		Summaries: {metrics.SummaryDays, "metrics.max_mib", metrics.MaxMiB},
	}[history]
}

// Shortened says, by field, which of a policy's size limits have deleted entries within its days.
func (all Horizons) Shortened(p HistoryPolicy, keepRuns time.Duration, now time.Time) map[string]*futago.Fact {
	found := map[string]*futago.Fact{}
	for _, h := range all {
		t := p.termsOf(h.History, keepRuns)
		withinDays := t.days > 0 && now.Sub(h.Shortened) < time.Duration(t.days)*Day
		if withinDays && t.limit == h.Limit && found[t.field] == nil {
			found[t.field] = alertfact.HistoryShortened.New(h.History, t.field, t.days)
		}
	}
	return found
}
