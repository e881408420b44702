package alertservice

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

func silenceAlerts(ctx context.Context, s Service, a service.Actor, req *alert.Request, targets []alert.Alert) error {
	return serve.SetObjects(ctx, s.Host, a, alert.Silences, func(context.Context) (list []alert.Silence, _ error) {
		for _, t := range targets {
			list = append(list, alert.Silence{
				Name: fmt.Sprint(alert.OwnSilence, t.ID), Comment: req.Comment, Subject: &t.Subject, Until: req.At.Add(req.For.D()),
				Priorities: t.SilencedPriorities(),
				Temporary:  true,
			})
		}
		return list, nil
	})
}

// withOwnSilences returns the alerts that have a silence of their own. It refuses one that a wider silence withholds.
func withOwnSilences(ctx context.Context, s Service, records record.Reader, targets []alert.Alert) ([]alert.Alert, error) {
	for _, t := range targets {
		if t.Silenced() && !t.HasOwnSilence() {
			return nil, futago.Errorf(futago.CodeConflict, "alert %d is withheld by %s, which is not its own", t.ID, t.Withheld).WithAction("end that silence in the list of silences")
		}
	}
	all, err := alert.Silences.All(ctx, records)
	now := s.Env.Now()
	return slices.DeleteFunc(targets, func(t alert.Alert) bool {
		return !slices.ContainsFunc(all, func(v alert.Silence) bool { return isOwnSilence(&v, &t, now) })
	}), err
}

// isOwnSilence reports whether a silence is in effect, and was made for an alert's subject.
func isOwnSilence(v *alert.Silence, of *alert.Alert, now time.Time) bool {
	active := strings.HasPrefix(v.Name, alert.OwnSilence) && v.Subject != nil && v.From.Before(now) && v.Until.After(now)
	return active && (of.Subject == *v.Subject || of.Of("") == *v.Subject)
}

// endAlertSilences also ends those of earlier alerts with the same subjects.
func endAlertSilences(ctx context.Context, s Service, a service.Actor, records record.Reader, targets []alert.Alert) error {
	all, err := alert.Silences.All(ctx, records)
	var ended []alert.Silence
	now := s.Env.Now().UTC()
	for _, v := range all {
		if slices.ContainsFunc(targets, func(t alert.Alert) bool { return isOwnSilence(&v, &t, now) }) {
			v.Until = now
			ended = append(ended, v)
		}
	}
	if err != nil || ended == nil {
		return err
	}
	return serve.SetObjects(ctx, s.Host, a, alert.Silences, func(context.Context) ([]alert.Silence, error) { return ended, nil })
}
