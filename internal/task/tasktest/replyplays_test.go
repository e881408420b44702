package tasktest_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/textproto"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy"

	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/access/sso/ssotest"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task/tasktest"
)

func (r reply) serveHTTP(w http.ResponseWriter, req *http.Request) {
	_, _ = io.Copy(io.Discard, req.Body)
	w.Header().Set("Location", "/sign-in")
	w.WriteHeader(r.status)
	_, _ = io.WriteString(w, r.body)
}

// serveMail gives the reply to the recipient if it is about the address, and otherwise to the message.
func (r reply) serveMail(l net.Listener) {
	for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
		c := textproto.NewConn(conn)
		_ = c.PrintfLine("220 ready")
		for line, err := c.ReadLine(); err == nil; line, err = c.ReadLine() {
			switch {
			case line == "DATA":
				_ = c.PrintfLine("354 continue")
				_, _ = c.ReadDotBytes()
				_ = c.PrintfLine("%d %s", r.status, r.body)
			case strings.HasPrefix(line, "RCPT") && r.column == wrongAddress:
				_ = c.PrintfLine("%d %s", r.status, r.body)
			case line == "QUIT":
				_ = c.PrintfLine("221 bye")
			default:
				_ = c.PrintfLine("250 ok")
			}
		}
		_ = c.Close()
	}
}

// transport returns the member of a channel that sends to a host.
func (r reply) transport(host string) string {
	endpoint := fmt.Sprintf(`"url":"http://%s/?chat_id=1","headers":{"X-ChatWorkToken":"a-token"}`, host)
	switch preset, hasPreset := strings.CutPrefix(r.setUp, "preset: "); {
	case r.setUp == "mail":
		return fmt.Sprintf(`"mail":{"servers":["%s:25"],"security":"none","from":"futago@example.com","to":["ops@example.com"]}`, host)
	case preset == "pagerduty":
		return fmt.Sprintf(`"webhook":{"preset":%q,"routing_key":"a-routing-key",%s}`, preset, endpoint)
	case hasPreset:
		return fmt.Sprintf(`"webhook":{"preset":%q,%s}`, preset, endpoint)
	}
	return fmt.Sprintf(`%q:{"url":"http://%s/"}`, r.setUp, host)
}

func openAlerts(s *tasktest.Sim, name string) map[string]alert.Alert {
	byKey := map[string]alert.Alert{}
	for _, a := range s.Alerts(alert.Query{Name: name}) {
		byKey[a.Key] = a
	}
	return byKey
}

// playChannels sends one alert to a channel for each reply.
func playChannels(t *testing.T, list []reply) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		for i, r := range list {
			name := fmt.Sprint("c", i)
			if r.setUp == "mail" {
				go r.serveMail(s.Listen(name + ".test:25"))
			} else {
				s.Serve(name+".test", r.serveHTTP)
			}
			s.Set(notify.Channels, `{"name":%q,%s}`, name, r.transport(name+".test"))
			s.Set(alert.Routes, `{"name":%q,"alerts":["disk-space"],"channels":[%[1]q],"group_wait":"0s"}`, name)
		}
		s.SetFree(tasktest.B, 300<<20)
		time.Sleep(8 * time.Minute)
		failing := openAlerts(s, "channel-failing")
		waiting, err := alert.Outbox.Scan(s.Context(), s.Replica().Records(), record.Range{})
		s.Must(err)
		finished, err := alert.Sent.Scan(s.Context(), s.Replica().Records(), record.Range{})
		s.Must(err)
		outcomes := map[string]string{}
		for _, d := range finished {
			outcomes[d.Channel] = "delivered"
			if d.Error != "" {
				outcomes[d.Channel] = "abandoned"
			}
		}
		for _, d := range waiting {
			outcomes[d.Channel] = "kept"
		}
		for i, r := range list {
			name := fmt.Sprint("c", i)
			r.expect(t, outcomes[name])
			a, isReported := failing[name]
			hasCause := strings.Contains(a.Message, r.body) || strings.Contains(a.Message, "web page")
			if isReported != (r.column != success) || isReported && !hasCause {
				t.Errorf("%s: %d %s is reported as %q", r.service, r.status, r.body, a.Message)
			}
		}
	})
}

// store is a destination that gives a reply until it is repaired.
type store struct {
	reply
	repaired, hasData atomic.Bool
}

func (d *store) serve(w http.ResponseWriter, req *http.Request) {
	body, _ := io.ReadAll(req.Body)
	if d.setUp == "remote_write" {
		body, _ = snappy.Decode(nil, body)
	}
	isData := strings.Contains(string(body), "payload")
	refusesOnlyData := d.column == refusal && (d.status == http.StatusBadRequest || d.status == http.StatusConflict)
	if d.repaired.Load() || refusesOnlyData && !isData {
		d.hasData.CompareAndSwap(false, isData)
		return
	}
	d.hasData.CompareAndSwap(false, isData && d.column == success)
	d.serveHTTP(w, req)
}

// playDestinations sends a sample and an event to a destination for each reply, and then repairs them all.
func playDestinations(t *testing.T, list []reply) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		stores := map[string]*store{}
		for i, r := range list {
			name := fmt.Sprint("d", i)
			stores[name] = &store{reply: r}
			s.Serve(name+".test", stores[name].serve)
			s.Set(destination.Destinations, `{"name":%q,%q:{"url":"http://%[1]s.test/"}}`, name, r.setUp)
		}
		s.AddNodes("n1")
		time.Sleep(2 * time.Second)
		s.Measure("n1", "payload", 1)
		s.Syslog("payload")
		time.Sleep(210 * time.Second) // a busy receiver is reported after two minutes
		failed := openAlerts(s, "destination-failed")
		for _, d := range stores {
			d.repaired.Store(true)
		}
		time.Sleep(time.Minute)
		gaps := openAlerts(s, "destination-gap")
		for name, d := range stores {
			type seen struct{ failed, gap, arrived bool }
			got := seen{failed[name].ID != 0, gaps[name].ID != 0, d.hasData.Load()}
			outcome, known := map[seen]string{{arrived: true}: "delivered", {failed: true, arrived: true}: "kept", {gap: true}: "dropped"}[got]
			if !known {
				outcome = fmt.Sprintf("%+v", got)
			}
			d.expect(t, outcome)
		}
		if left := openAlerts(s, "destination-failed"); len(left) > 0 {
			t.Errorf("after the repair: %+v", left)
		}
	})
}

// clearKeys seals nothing.
type clearKeys struct{}

func (clearKeys) Seal(plain string) (futago.Secret, error)  { return futago.Secret(plain), nil }
func (clearKeys) Open(sealed futago.Secret) (string, error) { return sealed.Reveal(), nil }

// playProvider signs a user in, and gives the reply to the check of that session.
func playProvider(t *testing.T, r reply) (outcome string) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	remote, log, now := ssotest.New(t), &recordtest.Memory{}, time.Now()
	audited := false
	reviewer := sso.Reviewer{
		Ended:   func(string, string) { audited = true },
		Records: log, Keys: clearKeys{}, Now: func() time.Time { return now }, Warn: func(cause string) { t.Log(cause) },
		Write: func(ctx context.Context, fill func(*record.Batch) error) error { return sso.Write(ctx, log, fill) },
	}
	must(reviewer.Write(t.Context(), func(b *record.Batch) error {
		return sso.Providers.Records().Put(b, "sso", sso.Provider{
			Name: "sso", Issuer: remote.URL, CA: remote.CA, ClientID: ssotest.ClientID, ClientSecret: resource.Secret(ssotest.ClientSecret),
			Groups: []sso.GroupRole{{Name: "ops", Role: futago.RoleOperator}},
		})
	}))
	attempt := sso.Attempt{Seed: "seed", RedirectURL: "https://console.test" + sso.CallbackPath}
	address, err := reviewer.AuthURL(t.Context(), attempt)
	must(err)
	_, err = reviewer.Finish(t.Context(), attempt, remote.Authorize(t, address, "ann").Query().Get("code"), "session")
	must(err)
	remote.Change(func(p *ssotest.State) {
		p.Intercept = func(req *http.Request) (int, string) {
			if req.URL.Path != "/token" || r.column == success {
				return 0, ""
			}
			return r.status, r.body
		}
	})
	now = now.Add(5 * time.Minute)
	review, err := reviewer.Round(t.Context(), now)
	must(err)
	_, err = reviewer.User(t.Context(), "session")
	switch {
	case err == nil && review.Answered == 1:
		return "confirmed"
	case err == nil && review.Failure != "": // which raises oidc-failing
		return "unchecked"
	case err != nil && audited:
		return "ended"
	}
	return fmt.Sprintf("%+v with %v", review, err)
}
