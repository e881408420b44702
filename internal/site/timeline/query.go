package timeline

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/text/textfile"
)

// Query selects entries.
type Query struct {
	On       futago.FacilityID `query:"on" maxLength:"64" doc:"A node or scope. Default: the whole site."`
	From     string            `query:"from" maxLength:"40" doc:"A time, a duration before now, or shift for the end of the caller's last shift. Default: 24h before to."`
	To       string            `query:"to" maxLength:"40" doc:"A time, or a duration before now. Default: now."`
	Alert    uint64            `query:"alert" doc:"Instead of on, from and to: this alert's history, and the hour around its start."`
	Kinds    []Kind            `query:"kinds" enum:"alert,note,silence,change,job,failover,log" doc:"Default: all."`
	Severity string            `query:"severity" maxLength:"16" doc:"Only log lines at least this severe. Default: all of a node, otherwise err."`
	Limit    int               `query:"limit" minimum:"1" maximum:"1000" default:"200"`

	// The rest is for the console.

	// ByRequest makes one entry of all the changes of a request.
	ByRequest bool
	// Related leaves out what has nothing to do with the alert. Parents are those of its node.
	Related bool
	Parents []futago.FacilityID
	// Also are further nodes and scopes besides On.
	Also []futago.FacilityID
}

// LastShift is the value of [Query.From] for the hand-over. The last shift ended with the reader's
// last sign-in or change that is more than shiftLength ago.
const LastShift = "shift"

const (
	shiftLength   = 12 * time.Hour
	defaultPeriod = 24 * time.Hour
	aroundAlert   = 30 * time.Minute
)

// selection is a query that has been checked.
type selection struct {
	on futago.FacilityID
	// members are the nodes of on, or nil for the whole site.
	members map[futago.FacilityID]bool
	// former has when a member last left each scope, by the changes that were read so far.
	former   map[futago.FacilityID]time.Time
	single   bool // on is a node
	kinds    []Kind
	severity futago.Severity
	focus    *alert.Alert
	// unregistered says that on is no node now. It may have the history of a removed one.
	unregistered bool

	byRequest bool
	// places are all the nodes and scopes, if there are several.
	places []futago.FacilityID
	// related is nil unless the query asks for only what is related to its alert.
	related *relation
}

func (s *selection) wants(k Kind) bool { return len(s.kinds) == 0 || slices.Contains(s.kinds, k) }

func invalidf(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}

func (b *builder) choose(ctx context.Context, q Query) (err error) {
	for _, k := range q.Kinds {
		if !slices.Contains(Kinds, k) {
			return invalidf("kinds: %.32q is not alert, note, silence, change, job, failover or log", k)
		}
	}
	b.on, b.kinds, b.former = q.On, q.Kinds, map[futago.FacilityID]time.Time{}
	if q.Alert != 0 {
		err = b.chooseAlert(ctx, q)
	} else {
		err = b.choosePeriod(ctx, q)
	}
	if err != nil {
		return err
	}
	b.byRequest = q.ByRequest
	b.choosePlace()
	if err := b.addPlaces(q.Also); err != nil {
		return err
	}
	if q.Related && b.focus != nil {
		b.relate(q.Parents)
	}
	b.severity = futago.SeverityError
	if b.single {
		b.severity = futago.SeverityDebug
	}
	if q.Severity != "" {
		return b.severity.UnmarshalText([]byte(q.Severity))
	}
	return nil
}

func (b *builder) choosePlace() {
	if b.on == "" {
		return
	}
	_, scope := b.Nodes.Scope(b.on)
	_, node := b.Nodes.Node(b.on)
	b.single = !scope
	b.unregistered = !scope && !node
	b.members = map[futago.FacilityID]bool{}
	if b.unregistered {
		b.members[b.on] = true
	}
	for _, id := range b.Nodes.Nodes(b.on) {
		b.members[id] = true
	}
}

func (b *builder) addPlaces(also []futago.FacilityID) error {
	if b.on == "" || len(also) == 0 {
		return nil
	}
	b.single, b.places = false, append([]futago.FacilityID{b.on}, also...)
	for _, place := range b.places {
		_, scope := b.Nodes.Scope(place)
		if !scope && len(b.Nodes.Nodes(place)) == 0 {
			return futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", place)
		}
		for _, id := range b.Nodes.Nodes(place) {
			b.members[id] = true
		}
	}
	return nil
}

func (b *builder) chooseAlert(ctx context.Context, q Query) error {
	if q.On != "" || q.From != "" || q.To != "" {
		return invalidf("alert: cannot be combined with on, from or to")
	}
	if b.Alert == nil {
		return futago.Errorf(futago.CodeForbidden, "the role may not read alerts")
	}
	a, err := b.Alert(ctx, q.Alert)
	b.focus, b.From, b.To = &a, a.Since.Add(-aroundAlert), a.Since.Add(aroundAlert)
	if n, registered := b.Nodes.Node(futago.FacilityID(a.Node)); registered {
		b.on = n.ID
	}
	return err
}

func (b *builder) parseTime(field, text string, otherwise time.Time) (time.Time, error) {
	if text == "" {
		return otherwise, nil
	}
	t, ok := textfile.TimeOrAgo(text, b.Now, b.Now.Location())
	if !ok {
		return t, invalidf("%s: %q is not a valid time", field, text).WithAction("write it like 2027-01-31 03:00, or 8h for eight hours ago")
	}
	return t.UTC(), nil
}

func (b *builder) choosePeriod(ctx context.Context, q Query) (err error) {
	// The other manager's clock may be slightly ahead.
	b.To, err = b.parseTime("to", q.To, b.Now.Add(time.Second).UTC())
	switch {
	case err != nil:
	case q.From == LastShift:
		b.From, err = b.lastShift(ctx)
	default:
		b.From, err = b.parseTime("from", q.From, b.To.Add(-defaultPeriod))
	}
	if err == nil && b.To.Before(b.From) {
		return invalidf("the period ends before it begins")
	}
	return err
}

// lastShift returns the start of the default period for a reader without an earlier shift.
func (b *builder) lastShift(ctx context.Context) (time.Time, error) {
	q := access.Query{Who: b.Reader, To: b.Now.Add(-shiftLength), Limit: 1}
	for n := 0; b.Audit != nil && n < maxPages; n++ {
		page, err := b.Audit(ctx, q)
		if err != nil {
			return time.Time{}, err
		}
		if len(page.Entries) > 0 && page.Entries[0].Outcome != access.Refused { // anyone can try a name
			return page.Entries[0].At, nil
		}
		q.Before = page.Next
		if q.Before == 0 {
			break
		}
	}
	return b.Now.Add(-defaultPeriod).UTC(), nil
}

// histories returns those that the selected kinds are read from.
func (s *selection) histories() (list []retention.Name) {
	for kind, history := range map[Kind]retention.Name{Alert: retention.Alerts, Note: retention.Alerts, Change: retention.Changes, Job: retention.Sessions, Log: retention.Events} {
		if s.wants(kind) {
			list = append(list, history)
		}
	}
	if s.wants(Job) && s.on != "" {
		list = append(list, retention.Runs)
	}
	return list
}

func (b *builder) hasEntryOf(node futago.FacilityID) bool {
	return slices.ContainsFunc(b.Entries, func(e Entry) bool { return e.isOf(node) })
}

func (e *Entry) isOf(node futago.FacilityID) bool {
	ofPart := slices.ContainsFunc(e.Parts, func(part Entry) bool { return part.isOf(node) })
	return ofPart || e.Node == string(node) || e.Subject == "nodes/"+string(node)
}
