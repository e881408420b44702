// Package sitezone has the site's time zone, which applies to whatever names none.
package sitezone

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// Site is what holds for the whole site.
type Site struct {
	Name     string `json:"name"`
	TimeZone string `json:"time_zone" doc:"The IANA zone of whatever names none, such as Asia/Tokyo."`
}

// Class stores the one [Site].
const Class record.Class[Site] = "site"

// SiteName is its name.
const SiteName = "default"

// Zone is the name of the site's time zone. It is empty if an upgraded site has none yet.
type Zone string

// Read returns the stored zone.
func Read(ctx context.Context, r record.Reader) (Zone, error) {
	site, _, err := Class.Get(ctx, r, SiteName)
	return Zone(site.TimeZone), err
}

// Or returns the zone that an object names, or else the site's. An empty result leaves the object's own default.
func (z Zone) Or(named string) string { return cmp.Or(named, string(z)) }

// Trigger returns a trigger whose schedule has a zone, unless it takes its calendar's.
func (z Zone) Trigger(t futago.Trigger) futago.Trigger {
	if t.Schedule != nil && t.Schedule.Calendar == "" {
		schedule := *t.Schedule
		schedule.TimeZone = z.Or(schedule.TimeZone)
		t.Schedule = &schedule
	}
	return t
}

// Document returns a JSON object whose field time_zone is set, if the site has one.
func (z Zone) Document(doc json.RawMessage) json.RawMessage {
	var fields map[string]json.RawMessage
	if z == "" || json.Unmarshal(doc, &fields) != nil || fields["time_zone"] != nil {
		return doc
	}
	fields["time_zone"], _ = json.Marshal(z) // a string always encodes
	doc, _ = json.Marshal(fields)            // they were just decoded
	return doc
}

// Calendars returns the stored calendars, each with its zone.
func Calendars(ctx context.Context, r record.Reader) ([]futago.Calendar, error) {
	site, errSite := Read(ctx, r)
	list, err := record.Class[futago.Calendar](resource.ClassCalendar).Scan(ctx, r, record.Range{})
	for i := range list {
		list[i].TimeZone = cmp.Or(site.Or(list[i].TimeZone), "UTC")
	}
	return list, cmp.Or(errSite, err)
}

// OfHost returns the IANA name of this process's time zone, or "" if it has none.
func OfHost() string {
	name, isSet := os.LookupEnv("TZ")
	if !isSet {
		link, err := os.Readlink("/etc/localtime")
		name = link
		if errors.Is(err, os.ErrNotExist) {
			return "UTC"
		}
		if err != nil {
			file, _ := os.ReadFile("/etc/timezone") // without it, the zone is unknown
			name = strings.TrimSpace(string(file))
		}
	}
	if isSet {
		name = cmp.Or(strings.TrimPrefix(name, ":"), "UTC")
	}
	if _, inDatabase, ok := strings.Cut(name, "zoneinfo/"); ok {
		name = inDatabase
	}
	if _, err := zone.Load(name); err != nil {
		return ""
	}
	return name
}
