package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
)

// EventsPath lists events; a single one is below it.
const EventsPath = "/api/v1/events"

// QueryValues writes a query as the API's parameters.
func QueryValues(q futago.EventQuery) url.Values {
	v := url.Values{}
	set := func(k, s string) {
		if s != "" {
			v.Set(k, s)
		}
	}
	if !q.From.IsZero() {
		set("from", q.From.UTC().Format(time.RFC3339Nano))
	}
	if !q.To.IsZero() {
		set("to", q.To.UTC().Format(time.RFC3339Nano))
	}
	for _, k := range q.Kinds {
		v.Add("kind", k.String())
	}
	if q.MaxSeverity != nil {
		set("severity", q.MaxSeverity.String())
	}
	if q.Source.IsValid() {
		set("source", q.Source.String())
	}
	for _, id := range q.Facilities {
		v.Add("facility", string(id))
	}
	set("host", q.Host)
	set("text", q.Text)
	for k, n := range map[string]uint64{"before": q.Before, "after": q.After, "limit": uint64(q.Limit)} {
		if n > 0 {
			v.Set(k, strconv.FormatUint(n, 10))
		}
	}
	if q.Late {
		v.Set("late", "true")
	}
	if q.Ascending {
		v.Set("order", "asc")
	}
	return v
}

// Events returns one page.
func (c *Client) Events(ctx context.Context, q futago.EventQuery) (p futago.EventPage, err error) {
	err = c.Get(ctx, EventsPath, QueryValues(q), &p)
	return p, err
}

// Status returns the cluster's status.
func (c *Client) Status(ctx context.Context) (s futago.ClusterStatus, err error) {
	err = c.do(ctx, http.MethodGet, "/api/v1/status", content{}, "", &s) // it has no strong form
	return s, err
}

// Follow calls f with each event that is recorded after the cursor, in order,
// until ctx ends or f fails. A broken stream is taken up again where it ended,
// at whatever manager answers. An event whose receipts change later is not
// sent again.
func (c *Client) Follow(ctx context.Context, q futago.EventQuery, f func(futago.Event) error) error {
	return c.persist(ctx, func(base string) error { return c.follow(ctx, base, &q, f) })
}

func (c *Client) follow(ctx context.Context, base string, q *futago.EventQuery, f func(futago.Event) error) error {
	cursor := q.After
	return c.stream(ctx, base, EventsPath+"/stream?"+QueryValues(*q).Encode(), func(field, value string) error {
		switch field {
		case "id": // while nothing matches, the cursor moves on all the same
			if n, err := strconv.ParseUint(value, 10, 64); err == nil {
				cursor = n
			}
		case "data":
			var e futago.Event
			if err := json.Unmarshal([]byte(value), &e); err != nil {
				return err
			}
			if err := f(e); err != nil {
				return &stopError{err}
			}
			q.After = e.ID
		case "":
			q.After = cursor
		}
		return nil
	})
}
