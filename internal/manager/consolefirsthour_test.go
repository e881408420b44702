package manager_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/test/browsertest"
)

// TestConsoleFirstHour does, with only the console, what a new user does on one host.
func TestConsoleFirstHour(t *testing.T) {
	c := newSingleHost(t, browsertest.Start(t))
	const password, key = "wiki password 1", "key-of-the-wiki"
	wiki := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, given, _ := r.BasicAuth()
		if given == password && r.Header.Get("X-Api-Key") == key {
			w.WriteHeader(http.StatusForbidden) // as this page should answer
		} else {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	t.Cleanup(wiki.Close)
	posts := make(chan string, 100)
	chat := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		posts <- string(body)
	}))
	t.Cleanup(chat.Close)

	c.Click("#add-anything", "")
	c.Click(".flows a", "Mail or chat")
	c.Choose("[name=variant]", "pagerduty")
	c.See("#form", "Routing key")
	c.Choose("[name=variant]", "mattermost")
	c.wantNone("[name=routing_key], [name=preset]", "a field that Mattermost does not need")
	c.Type("#form [name=url]", chat.URL)
	c.Click("#save", "")
	c.See("#toasts", "Route chat sends it all alerts")
	c.admin.stores("channels/chat", `"preset":"mattermost"`)
	c.Open(c.base + "/config?kind=channels&name=chat")
	c.Until(`document.querySelector("[name=variant]").value === "mattermost"`)

	c.Click("#add-anything", "")
	c.See("h1", "Add") // the channel's form has a URL too
	c.Type("#form [name=url]", wiki.URL)
	c.Type("#form [name=name]", "Team wiki")
	c.Click("#form summary", "")
	c.Type("#form [name=every]", "1s")
	c.Click("#form [name=insecure]", "")
	c.Click("#save", "")
	c.See("h1", "Team wiki")
	outage := fmt.Sprint("/alerts/", c.admin.awaitAlerts("on=team-wiki", 1, (*alert.Alert).Open)[0].ID)
	c.inspectAll("site-down", "/nodes/team-wiki")
	c.See("#bar-24h", "0%")
	c.wantNone(".bars .slice-up", "time that is shown as up, although the site has never answered")
	c.inspectAll("site-alert", outage)
	c.See("#bar-90d", "0%")
	c.See("h1", "status 401")
	c.See(".subtitle", "Team wiki")
	c.Until(`document.querySelector(".timeline td.more").offsetWidth > document.querySelector(".timeline").offsetWidth / 2`)
	c.inspectAll("site-list-down", "/nodes")
	c.See(".nodes .problem", "401")
	c.See(".nodes td.main", "Team wiki")
	c.wantNone(".nodes .usage", "columns of CPU, memory and disk")
	c.admin.s.eventually("a chat message", func() error { return nextPostHas(posts, "401") })

	c.Open(c.base + "/nodes/team-wiki")
	c.Click("#edit", "")
	c.Type("#form [name=user]", "monitor")
	c.Type("#form [name=password]", password)
	c.Type("#form [name=status]", "403")
	c.Click("[data-key=headers] .add", "")
	c.Type(".entry [name=key]", "X-Api-Key")
	c.Type(".entry [name=headers]", key)
	c.Click("#test", "")
	c.seeExactly("#outcome .is", "ok")
	c.Click("#save", "")
	c.See("#response b", "ms")
	c.See("#certificate time", wiki.Certificate().NotAfter.Format("2006-01"))
	c.Until(`[...document.querySelectorAll("#graphs figcaption .sub")].map(e => e.title).join() === "latency_ms,certificate_days"`)
	c.inspectAll("site-up", "/nodes/team-wiki")
	c.Resize(390, 844)
	c.Until(`[...document.querySelectorAll("#graph-range .segments")].every(e => e.scrollWidth <= e.clientWidth && e.offsetHeight < 40)`)
	c.inspectAll("site-list", "/nodes")
	c.See(".nodes .response", "ms")
	c.See(".nodes .uptime", "%")

	c.inspectAll("site-edit", "/add/use?node=team-wiki&template=web-site")
	c.Until(`["password", "headers"].every(name => document.querySelector("[name=" + name + "]").value === "********")`)
	c.Type("#form [name=url]", chat.URL)
	c.Click("#save", "")
	c.See("#form p.warn", "enter it again")
	c.Type("#form [name=url]", wiki.URL+"/start")
	c.Click("#test", "") // with the stored secrets
	c.seeExactly("#outcome .is", "ok")
	c.Click("#save", "")
	c.See("#uses", "/start")
	c.Menu(".checks td.n", "[data-test]", "")
	c.See("#toasts", "web-page: ok")
	for _, path := range []string{"monitors", "template-uses?node=team-wiki", "audit", "timeline"} {
		reply, _ := c.admin.do(200, "GET", path, "")
		if strings.Contains(reply, password) || strings.Contains(reply, key) {
			t.Errorf("%s reveals a secret: %s", path, reply)
		}
	}

	c.Click("#add-anything", "")
	c.Menu(".flows", "a", "Status page")
	c.See("h1", "New status page")
	c.Type("#form [name=name]", "public")
	c.Click(".entry > button", "")
	c.Click("#save", "")
	c.See("#form p.warn", "Choose at least one site or host")
	c.admin.do(404, "GET", "displays/public", "")
	c.Click("[data-key=services] .add", "")
	c.Fill(".entry [name=on]", "team-wiki")
	c.Click("#save", "")
	c.See("#display-link", "/display/public")
	c.Open(strings.Trim(c.Eval(`document.getElementById("display-link").href`), `"`))
	c.See(".status-page h2", "Team wiki")
	c.See(".headline", "operational")
	c.Inspect("site-status-page")

	c.Open(c.base + "/")
	c.Click("#cluster-line a", "One host")
	c.See("#second-manager", "futago setup join")

	c.Open(c.base + "/nodes/team-wiki")
	c.Menu("#health .head", "#remove-node", "")
	c.See("#confirm", "Team wiki cannot be removed yet")
	c.Click("#confirm a", "public")
	c.Click("#remove", "")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed public")
	c.Open(c.base + "/nodes/team-wiki")
	c.Menu("#health .head", "#remove-node", "")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed Team wiki")
	monitors, _ := c.admin.do(200, "GET", "monitors", "")
	if strings.Contains(monitors, "team-wiki") {
		t.Errorf("the site is left in %s", monitors)
	}
}

// nextPostHas returns an error unless a post has arrived that contains a text.
func nextPostHas(posts <-chan string, text string) error {
	var post string
	select {
	case post = <-posts:
	default:
	}
	if !strings.Contains(post, text) {
		return fmt.Errorf("got the post %q, want one with %q", post, text)
	}
	return nil
}

func (c *consoleSite) wantNone(selector, what string) {
	c.t.Helper()
	if c.Eval(fmt.Sprintf("document.querySelector(%q) === null", selector)) != "true" {
		c.t.Errorf("the page has %s", what)
	}
}
