package monitors_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task/tasktest"
)

// setSite monitors a node as the site NODE.test. A password comes with a header and a status of its own.
func setSite(s *tasktest.Sim, node string, password resource.Secret) {
	s.Helper()
	in := templates.TemplateIntent{Template: "web-site", Names: []string{node}}
	in.Values = futago.TemplateValues{"url": futago.TemplateValue("http://" + node + ".test/"), "every": "5s"}
	if password != "" {
		in.HTTP = &monitoring.HTTPSettings{User: "u", Password: password, Headers: map[string]string{"X-Api-Key": "key-" + node}, Status: []int{403}}
	}
	_, err := s.Services().Monitors.UseTemplate(s.Context(), tasktest.Actor(), in)
	s.Must(err)
}

func moveSite(s *tasktest.Sim, id, via futago.FacilityID, url string) {
	s.Edit(func(e *node.Edit) error {
		return e.PutNode(futago.Node{ID: id, Via: via, Variables: map[string]string{"url": url}})
	})
}

func requestOf(h *monitoring.HTTP) string {
	return fmt.Sprint(string(h.Password), " ", h.Headers, " ", h.Status)
}

func TestSimSiteSecretsReachOnlyTheirServer(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var mu sync.Mutex
		sent := map[string]string{}
		s.OnCheck(func(_ context.Context, c *monitoring.Check, n *futago.Node) monitoring.Result {
			mu.Lock()
			defer mu.Unlock()
			sent[c.HTTP.ServerFor(n)] = requestOf(c.HTTP)
			return monitoring.Result{{}}
		})
		want := func(after string, requests map[string]string) {
			t.Helper()
			time.Sleep(2 * time.Second)
			mu.Lock()
			clear(sent)
			mu.Unlock()
			time.Sleep(time.Minute)
			mu.Lock()
			defer mu.Unlock()
			if !maps.Equal(sent, requests) {
				t.Errorf("after %s, the servers got %q, want %q", after, sent, requests)
			}
		}
		const shop, blog = "http://shop.test", "http://blog.test"
		setSite(s, "shop", "first password")
		setSite(s, "blog", "")
		want("adding", map[string]string{shop: "first password map[X-Api-Key:key-shop] [403]", blog: " map[] []"})

		setSite(s, "shop", "second password")
		s.Set(monitoring.Monitors, `{"name":"web-page","on":"web-site","http":{"url":"{{node.url}}","headers":{"Accept":"a/b","x-api-key":"shared-key"}}}`)
		edited := map[string]string{shop: "second password map[Accept:a/b X-Api-Key:key-shop] [403]", blog: " map[Accept:a/b x-api-key:shared-key] []"}
		want("an edit of the shared monitor", edited)

		for _, url := range []string{"http://other.test/", "http://shop.test:81/", "https://shop.test/", "http://shop.test@other.test/"} {
			moveSite(s, "shop", "", url)
			want("a move to "+url, map[string]string{blog: edited[blog]})
		}
		open := s.Alerts(alert.Query{})
		if len(open) != 1 || open[0].Priority != alert.Unknown || !strings.Contains(open[0].Message, "only for "+shop) {
			t.Errorf("want one alert that says why shop is not checked, got %+v", open)
		}
		moveSite(s, "shop", "", "http://shop.test/cart")
		want("moving back", edited)

		s.Set(monitoring.Monitors, `{"name":"web-page","on":"web-site","http":{"url":"http://other.test/"}}`)
		want("a fixed URL in the shared monitor", map[string]string{"http://other.test": " map[] []"})
	})
}

func TestSimSecretFieldsTakeTheVariablesOfTheirNode(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var mu sync.Mutex
		sent := map[futago.FacilityID]string{}
		s.OnCheck(func(_ context.Context, c *monitoring.Check, n *futago.Node) monitoring.Result {
			mu.Lock()
			defer mu.Unlock()
			sent[n.ID] = string(c.HTTP.Password + " " + c.HTTP.Secrets["key"] + " " + c.HTTP.Secrets["fixed"])
			return monitoring.Result{{}}
		})
		for _, id := range []futago.FacilityID{"one", "two"} {
			s.Edit(func(e *node.Edit) error {
				return e.PutNode(futago.Node{ID: id, Platform: futago.PlatformLinux, Variables: map[string]string{"db_password": "of " + string(id)}})
			})
		}
		s.Edit(func(e *node.Edit) error {
			return e.PutScope(futago.Scope{ID: "BOTH", Nodes: []futago.FacilityID{"one", "two"}})
		})
		s.Set(monitoring.Monitors, `{"name":"page","on":"BOTH","every":"5s","http":{"url":"http://{{node.id}}.test/{{key}}/{{fixed}}",
			"user":"u","password":"{{node.db_password}}","secrets":{"key":"k-{{node.id}}","fixed":"a{{b|raw}}"}}}`)
		time.Sleep(time.Minute)
		mu.Lock()
		defer mu.Unlock()
		want := map[futago.FacilityID]string{"one": "of one k-one a{{b|raw}}", "two": "of two k-two a{{b|raw}}"}
		if !maps.Equal(sent, want) {
			t.Errorf("got %q, want %q", sent, want)
		}
	})
}

func TestSimRouteAndSilenceCoverASiteWithAPassword(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.OnCheck(func(_ context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
			return monitoring.Result{{Outcome: monitoring.Failed, Message: "refused " + string(c.HTTP.Password)}}
		})
		ops := s.Channel("ops")
		setSite(s, "shop", "open sesame")
		s.Set(alert.Routes, `{"name":"sites","alerts":["web-page"],"channels":["ops"],"group_wait":"0s"}`)
		n := ops.Await("web-page", alert.Critical)
		if n.Node != "shop" || n.Message != "refused "+futago.Masked {
			t.Errorf("got %+v", n)
		}

		s.Set(alert.Silences, `{"name":"quiet","alerts":["web-page"],"until":%q}`, time.Now().Add(time.Hour).Format(time.RFC3339))
		setSite(s, "wiki", "open sesame")
		time.Sleep(5 * time.Minute)
		open, notices := s.Alerts(alert.Query{}), ops.Notices("web-page")
		if len(open) != 2 || len(notices) != 1 {
			t.Errorf("want two alerts, and no message about the silenced one; got %+v and %+v", open, notices)
		}
	})
}

func TestSimRelayGetsOnlyItsSitesSecrets(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "")
		want := func(relay futago.FacilityID, requests string) {
			t.Helper()
			b.run(10)
			got := ""
			for _, a := range b.agents[relay].plan.Relayed {
				if a.Check.HTTP != nil {
					got += requestOf(a.Check.HTTP)
				}
			}
			if got != requests {
				t.Errorf("%s got %q, want %q", relay, got, requests)
			}
		}
		moveSite(s, "shop", "r1", "http://shop.test/")
		moveSite(s, "blog", "r2", "http://blog.test/")
		setSite(s, "shop", "open sesame")
		setSite(s, "blog", "")
		want("r1", "open sesame map[X-Api-Key:key-shop] [403]")
		want("r2", " map[] []")
		moveSite(s, "shop", "r1", "http://other.test/")
		want("r1", "")
	})
}
