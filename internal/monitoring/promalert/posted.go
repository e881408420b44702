package promalert

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/node"
)

const (
	// MaxPosted limits the alerts of one request. Prometheus sends at most 256.
	MaxPosted = 2000
	// resolveTimeout is the life of an alert without endsAt, as in Alertmanager.
	resolveTimeout = 5 * time.Minute
	maxName        = 200
)

// Posted is an alert in Alertmanager's API.
type Posted struct {
	Labels       map[string]string `json:"labels"`
	Annotations  map[string]string `json:"annotations"`
	StartsAt     time.Time         `json:"startsAt"`
	EndsAt       time.Time         `json:"endsAt"`
	GeneratorURL string            `json:"generatorURL"`
}

// UnmarshalJSON reads times as Alertmanager does.
func (p *Posted) UnmarshalJSON(data []byte) error {
	type plain Posted
	lenient := struct {
		*plain
		StartsAt lenientTime `json:"startsAt"`
		EndsAt   lenientTime `json:"endsAt"`
	}{plain: (*plain)(p)}
	err := json.Unmarshal(data, &lenient)
	p.StartsAt, p.EndsAt = time.Time(lenient.StartsAt), time.Time(lenient.EndsAt)
	return err
}

// lenientTime may be empty, or lack its seconds, its zone or the colon in that. Without a zone it is UTC.
type lenientTime time.Time

// UnmarshalText implements [encoding.TextUnmarshaler].
func (t *lenientTime) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		return nil
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05", "2006-01-02T15:04Z07:00", "2006-01-02T15:04", time.DateTime, time.DateOnly} {
		parsed, err := time.Parse(layout, string(text))
		if err == nil {
			*t = lenientTime(parsed)
			return nil
		}
	}
	return futago.Errorf(futago.CodeInvalid, "%.40q is not a valid time", text)
}

// ParsePosted reads the body of a request. As Alertmanager does, it returns the valid alerts
// even if it returns an error about others.
func ParsePosted(body []byte) (valid []Posted, err error) {
	list, err := decodePosted(body)
	if err != nil {
		return nil, err
	}
	for i, p := range list {
		switch name := p.Labels[labelAlertName]; {
		case name == "" || len(name) > maxName || strings.ContainsFunc(name, func(r rune) bool { return r < ' ' }):
			err = futago.Errorf(futago.CodeInvalid, "alert %d was refused: it needs the label alertname, with one line of at most %d bytes", i+1, maxName)
		case !p.EndsAt.IsZero() && p.EndsAt.Before(p.StartsAt):
			err = futago.Errorf(futago.CodeInvalid, "alert %d was refused: endsAt is before startsAt", i+1)
		default:
			valid = append(valid, p)
		}
	}
	return valid, err
}

// decodePosted stops at the first alert beyond MaxPosted.
func decodePosted(body []byte) (list []Posted, _ error) {
	malformed := func(err error) error {
		return futago.Errorf(futago.CodeInvalid, "the body is not a JSON array of alerts: %.200s", err)
	}
	d := json.NewDecoder(bytes.NewReader(body))
	first, _ := d.Token()
	if first != json.Delim('[') || !json.Valid(body) {
		if err := json.Unmarshal(body, &list); err != nil { // it decodes nothing, but has the reason
			return nil, malformed(err)
		}
		return nil, nil
	}
	for d.More() {
		if len(list) == MaxPosted {
			return nil, futago.Errorf(futago.CodeInvalid, "the request has more than %d alerts", MaxPosted)
		}
		var p Posted
		if err := d.Decode(&p); err != nil {
			return nil, malformed(err)
		}
		list = append(list, p)
	}
	return list, nil
}

// Signal returns the state of the alert. One that is not posted again expires at its end.
func (p *Posted) Signal(nodes *node.Index, now time.Time) alert.Signal {
	labels := exposition.FromMap(p.Labels).Without(labelAlertName)
	s := alert.Signal{
		Source: alert.FromPrometheus, Name: p.Labels[labelAlertName], Key: keyOf(labels),
		Priority: alert.Critical, Message: cmp.Or(messageOf(p.Annotations), "firing in Prometheus"), Expire: resolveTimeout,
		Labels: p.Labels, Annotations: p.Annotations,

		Node:   cmp.Or(string(Registered(nodes, labels)), HostOf(labels.Get(exposition.Instance))),
		Detail: strings.Join(slices.DeleteFunc([]string{p.GeneratorURL, string(labels.Append(nil))}, func(s string) bool { return s == "" }), "\n"),
	}
	if IsWarning(labels.Get(labelSeverity)) {
		s.Priority = alert.Warning
	}
	if !p.EndsAt.IsZero() {
		s.Expire = p.EndsAt.Sub(now)
	}
	if s.Expire <= 0 {
		s.Priority, s.Message, s.Expire = alert.OK, "resolved by its sender", 0
	}
	return s
}

// Receiver commits what a Prometheus server sends. Its methods return nil only once all is committed.
type Receiver interface {
	Write(ctx context.Context, sender string, series exposition.Packed) error
	DeleteSeries(ctx context.Context, ids []uint32) error
	Post(ctx context.Context, sender string, alerts []Posted) error
}
