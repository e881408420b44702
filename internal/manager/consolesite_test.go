package manager_test

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/browsertest"
)

// consoleSite is a browser in Tokyo, in which an admin is signed in to the standby of a
// real pair. The site has 300 nodes in three data centres, n1 with an agent, and n2.
type consoleSite struct {
	hosts map[futago.MemberID]hostProcess
	*browsertest.Browser
	t      *testing.T
	admin  remote
	base   string
	clicks int
}

func threeDataCentres() (r futago.Repository) {
	across := map[futago.FacilityID][]futago.FacilityID{}
	for s, city := range []string{"Tokyo", "Osaka", "Nagoya"} {
		top := futago.FacilityID(strings.ToUpper(city))
		r.Scopes = append(r.Scopes, futago.Scope{ID: top, Name: city + " data centre"})
		for k, role := range []struct {
			name     string
			count    int
			platform futago.Platform
		}{{"web", 35, "linux"}, {"app", 25, "linux"}, {"db", 10, "linux"}, {"win", 15, "windows"}, {"sw", 15, "network"}} {
			suffix := futago.FacilityID("-" + strings.ToUpper(role.name))
			scope := futago.Scope{ID: top + suffix, Parent: top}
			for i := 1; i <= role.count; i++ {
				id := futago.FacilityID(fmt.Sprintf("%s-%s%02d", strings.ToLower(city[:3]), role.name, i))
				address := netip.AddrFrom4([4]byte{127, 1, byte(s*10 + k), byte(i)})
				r.Nodes = append(r.Nodes, futago.Node{ID: id, Name: fmt.Sprint(city, " ", role.name, " ", i), Platform: role.platform, Addresses: []netip.Addr{address}})
				scope.Nodes = append(scope.Nodes, id)
			}
			r.Scopes, across["ROLE"+suffix] = append(r.Scopes, scope), append(across["ROLE"+suffix], scope.Nodes...)
			if role.platform == futago.PlatformLinux {
				across["SERVERS"] = append(across["SERVERS"], scope.Nodes...)
			}
		}
	}
	for _, id := range []futago.FacilityID{"ROLE-WEB", "ROLE-DB", "ROLE-SW", "SERVERS"} {
		r.Scopes = append(r.Scopes, futago.Scope{ID: id, Nodes: across[id]})
	}
	return r
}

func (r remote) importNodes(repo futago.Repository) {
	doc, err := json.Marshal(repo)
	r.s.must(err)
	r.do(200, "PUT", "repository", string(doc), "Content-Type", "application/json")
}

func newConsoleSite(t *testing.T) *consoleSite {
	t.Helper()
	c, s := &consoleSite{Browser: browsertest.New(t), t: t}, newSite(t, member.ThirdVoteRegister)
	c.hosts = s.spawnPair()
	c.admin = s.awaitRecords(s.leader(futago.MemberA))
	_, start := s.enrolMonitored(t, c.admin.at)
	start()
	c.admin.importNodes(threeDataCentres())
	c.admin.do(201, "POST", "users", `{"name":"mai","role":"admin","password":"correct horse battery"}`)
	s.awaitEqual()
	c.signIn("https://"+s.addresses(c.admin.at.Peer()).API, "mai", "correct horse battery")
	return c
}

func (c *consoleSite) signIn(base, user, password string) {
	c.t.Helper()
	c.Call("Emulation.setTimezoneOverride", `{"timezoneId":"Asia/Tokyo"}`)
	c.Call("Emulation.setFocusEmulationEnabled", `{"enabled":true}`)
	c.Resize(1440, 900)
	c.base = base
	c.Open(c.base + "/")
	c.Fill("[name=name]", user)
	c.Fill("[name=password]", password)
	c.Click(".sign-in button", "")
	c.See(".who", user)
}

// Click counts a click on an element that the user can see.
func (c *consoleSite) Click(selector, text string) {
	c.t.Helper()
	c.clicks++
	c.Until(fmt.Sprintf(`([...document.querySelectorAll(%q)].find(e => e.textContent.includes(%q) && e.checkVisibility())
		.dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true})), true)`, selector, text))
}

// Menu opens the menu of a heading, row or form, and clicks one of its items. That takes two clicks.
func (c *consoleSite) Menu(within, item, text string) {
	c.t.Helper()
	c.Click(within+" [data-menu]:not(.badges)", "")
	c.Click(":popover-open "+item, text)
}

// startNow starts the open unit, and agrees to its question.
func (c *consoleSite) startNow() {
	c.t.Helper()
	c.Click("#start", "")
	c.Click("#confirm button[value=yes]", "")
}

// Choose selects a value of a drop-down list, which takes two clicks.
func (c *consoleSite) Choose(selector, value string) {
	c.t.Helper()
	c.clicks += 2
	c.Until(fmt.Sprintf("(e => [...e.options].some(o => o.value === %[2]q) && (ui.changed(e, %[2]q), true))(document.querySelector(%[1]q))", selector, value))
}

// Type focuses a field and replaces its text.
func (c *consoleSite) Type(selector, text string) {
	c.t.Helper()
	c.Until(fmt.Sprintf("(e => (e.focus(), e.select(), e === document.activeElement))(document.querySelector(%q))", selector))
	c.Call("Input.insertText", fmt.Sprintf(`{"text":%q}`, text))
}

// task starts at the first page, and fails if the work takes too many clicks.
func (c *consoleSite) task(name string, maxClicks int, work func()) {
	c.t.Helper()
	c.Open(c.base + "/")
	c.clicks = 0
	work()
	if c.clicks > maxClicks {
		c.t.Errorf("%s took %d clicks, want at most %d", name, c.clicks, maxClicks)
	}
}

// inspectAll inspects a page in Japanese, dark, on a phone, and last as the tasks see it.
func (c *consoleSite) inspectAll(name, path string) {
	c.t.Helper()
	for _, v := range []struct {
		prefix, language, scheme string
		width, height            int
	}{{"ja-dark-", "ja", "dark", 1440, 900}, {"phone-", "ja", "light", 390, 844}, {"en-", "en", "light", 1440, 900}} {
		c.Eval(fmt.Sprintf("document.cookie = 'futago-language=%s; path=/; secure'", v.language))
		c.Call("Emulation.setEmulatedMedia", fmt.Sprintf(`{"features":[{"name":"prefers-color-scheme","value":%q}]}`, v.scheme))
		c.Resize(v.width, v.height)
		c.Open(c.base + path)
		c.Until("!document.querySelector('#cluster-line:not(:has(.is)), #unhandled:empty, #graphs-note:empty:not(#tab-monitors[hidden] *), #form > #outcome:only-child:empty')")
		c.Inspect(v.prefix + name)
	}
}
