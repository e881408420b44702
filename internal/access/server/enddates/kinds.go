package enddates

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/site/kinds"
)

func (v *review) certificates(ctx context.Context) (list []ending, _ error) {
	all, err := access.Certificates.All(ctx, v.replica.Records())
	for _, c := range all {
		end := c.Expiry()
		says := alertfact.CertificateExpires.New(c.Name, end.Format(time.DateOnly))
		list = append(list, ending{key: c.Name, at: end, says: says, notice: warnAhead, urgent: 7 * retention.Day})
	}
	return list, err
}

const (
	// shortToken is the longest life of a token that is meant to expire. It counts only once it is refused.
	shortToken = 7 * retention.Day
	// idleToken is how long before its warning a token must have been used. A monthly job counts.
	idleToken = 35 * retention.Day
)

func (v *review) tokens(ctx context.Context) (list []ending, _ error) {
	docs, err := v.replica.Records().Scan(ctx, string(access.TokenUses), record.Range{})
	if err != nil {
		return nil, err
	}
	for _, d := range docs {
		t, exists := v.replica.Machine.Token(d.Name)
		if !exists && len(v.batch.Writes) < alert.MaxSignals {
			access.TokenUses.Delete(&v.batch, d.Name)
		}
		var use access.TokenUse
		if err := json.Unmarshal(d.Value, &use); err != nil {
			return nil, err
		}
		life := t.ExpiresAt.Sub(t.CreatedAt)
		notice := min(warnAhead, life/4)
		inUse := life > shortToken && t.ExpiresAt.Sub(use.Accepted) <= notice+idleToken
		if !exists || !inUse && use.Refused.IsZero() {
			continue
		}
		says := alertfact.TokenExpires
		if !v.now.Before(t.ExpiresAt) {
			says = alertfact.TokenExpired
		}
		list = append(list, ending{key: t.ID, at: t.ExpiresAt, says: says.New(t.Name, t.ID, t.ExpiresAt.UTC().Format(time.RFC3339)), notice: notice})
	}
	return list, nil
}

func (v *review) calendars(ctx context.Context) (list []ending, _ error) {
	current, err := record.Begin(ctx, v.replica.Records(), record.Configuration)
	if err != nil {
		return nil, err
	}
	if v.users == nil || v.step != current.Step {
		v.users = map[string][]resource.Link{}
		v.step = current.Step
	}
	stored, err := v.replica.ZonedCalendars(ctx)
	if err != nil {
		return nil, err
	}
	all := map[string]futago.Calendar{}
	for _, c := range stored {
		all[c.Name] = c
	}
	for _, c := range stored {
		e := ending{key: c.Name, at: endOf(c), notice: warnAhead}
		if v.isNear(e.at) {
			users, err := v.dependents(ctx, all, c)
			if err != nil {
				return nil, err
			}
			if users == nil {
				continue
			}
			e.says = alertfact.CalendarEnds.New(c.Name, c.Until, strings.Join(users[:min(len(users), maxListed)], ", "))
		}
		list = append(list, e)
	}
	return list, nil
}

// endOf returns the end of a calendar's last day, or the zero time.
func endOf(c futago.Calendar) time.Time {
	if c.Until == 0 {
		return time.Time{}
	}
	location, err := zone.Load(c.TimeZone)
	if err != nil {
		location = time.UTC
	}
	year, month, day := c.Until.UTC().Date()
	return time.Date(year, month, day+1, 0, 0, 0, 0, location)
}

// dependents names the objects that stop working properly when a calendar ends. A silence is
// meant to end, and so is a calendar that covers less time than its warning would last.
func (v *review) dependents(ctx context.Context, all map[string]futago.Calendar, c futago.Calendar) (names []string, err error) {
	links, known := v.users[c.Name]
	if !known {
		links, err = catalog.Of(v.replica, nil).Users(ctx, kinds.Calendars, c.Name)
		if err != nil {
			return nil, err
		}
		v.users[c.Name] = links
	}
	oneOff := c.From != 0 && c.Until.UTC().Sub(c.From.UTC()) < warnAhead
	for _, l := range links {
		switch {
		case l.Kind == alert.Silences.Name:
		case oneOff && l.Kind != alert.Routes.Name: // an ended route withholds alerts
		case l.Kind != kinds.Calendars.Name:
			names = append(names, l.Kind+" "+l.Object)
		case !succeeded(all, c, all[l.Object]):
			indirect, err := v.dependents(ctx, all, all[l.Object])
			if err != nil {
				return nil, err
			}
			names = append(names, indirect...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// succeeded reports whether a calendar has a later list of holidays that continues one.
func succeeded(all map[string]futago.Calendar, list, user futago.Calendar) bool {
	return slices.ContainsFunc(user.Holidays, func(name string) bool {
		next := all[name]
		return list.Until != 0 && next.From == list.Until+1
	})
}
