package console

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/kinds/forms"
)

// formBody is a page whose scripts build a form and send it to the REST API, which
// authorises, audits and forwards it like any other request.
type formBody struct {
	formData
	Heading, About string
	Editing        bool
	Scripts        []string
	Flows          []flow
	// List replaces the form if no object is being edited.
	List *objectList
	// Proposal is what a scan has found.
	Proposal *table[proposedRow]
	// Shared names the nodes that a change reaches, if they are several.
	Shared *futago.Fact
}

// OffersNew reports whether the page has the button that creates an object. There is only one retention policy.
func (b formBody) OffersNew() bool {
	return b.Writes && b.List != nil && (b.List.Empty || b.Plural != retention.Policies.Plural && b.Plural != "endpoints")
}

// formData is what the scripts get.
type formData struct {
	Flow   string        `json:"flow"`
	Plural string        `json:"plural"`
	Key    string        `json:"key"`
	Writes bool          `json:"writes"`
	YAML   bool          `json:"yaml"`
	Home   string        `json:"home"` // the kind's own list, with a page for each object below it
	Next   string        `json:"next"`
	Fields []forms.Field `json:"fields"`
}

// JSON is the value of an attribute.
func (d formData) JSON() (string, error) {
	doc, err := json.Marshal(d)
	return string(doc), err
}

func formScripts(own ...string) []string {
	return append([]string{"form.js", "formpage.js"}, own...)
}

func kindOf(plural string) resource.Kind { return kinds.At("/api/v1/" + plural) }

// permissionOf returns the name of a kind in a role.
func permissionOf(plural string) string {
	if plural == kinds.Scopes.Plural {
		return kinds.Nodes.Plural
	}
	return plural
}

// mayChange also knows the kinds that only admins change.
func (c *console) mayChange(who Caller, plural string) bool {
	if role := c.o.Role; role != nil {
		return role.Writes(permissionOf(plural))
	}
	if k := kindOf(plural); k != nil && k.Describe().Write == futago.RoleAdmin {
		return who.Role == futago.RoleAdmin
	}
	return who.Role.Allows(futago.RoleOperator)
}

func (c *console) formOf(w http.ResponseWriter, r *http.Request, who Caller, plural string) formData {
	k := kindOf(plural)
	d := formData{
		Plural: plural, Key: cmp.Or(k.Describe().Key, "name"), Writes: c.mayChange(who, plural), YAML: hasYAML(k),
		Fields: forms.Of(k, w.Header().Get(languageHeader) == "ja").Fields,
	}
	if c.routes.Match(chi.NewRouteContext(), http.MethodGet, "/"+plural+"/name") {
		d.Home = "/" + plural
	}
	if next := r.URL.Query().Get("next"); next != "" {
		d.Next = local(next)
	}
	return d
}

const opensByLink = "It opens by its link, without a sign-in."

func (c *console) configPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	q, f := r.URL.Query(), formatterOf(w)
	plural, editing := q.Get("kind"), q.Has("name") || q.Has("new")
	if plural == "" && !editing && !q.Has("on") {
		return c.settingsPage(w, r, who)
	}
	plural = cmp.Or(plural, "monitors")
	if plural == "monitors" && q.Has("on") && !editing {
		http.Redirect(w, r, "/add/template?"+url.Values{"on": q["on"]}.Encode(), http.StatusSeeOther)
		return nil
	}
	if plural == kinds.Nodes.Plural && !editing {
		http.Redirect(w, r, "/nodes", http.StatusSeeOther)
		return nil
	}
	i := slices.IndexFunc(settings, func(s setting) bool { return s.Plural == plural })
	if i < 0 {
		return futago.Errorf(futago.CodeNotFound, "%.64q is not a kind of configuration", plural)
	}
	s, name := settings[i], typed(q.Get("name"))
	b := formBody{formData: c.formOf(w, r, who, plural), Heading: cmp.Or(name, f(s.Title)), About: s.About, Editing: editing, Scripts: formScripts("config.js")}
	if editing && name == "" {
		b.Heading = f("New %[1]s", strings.ReplaceAll(kindOf(plural).Describe().Name, "-", " "), f(s.Title))
	}
	if plural == "displays" && editing {
		switch {
		case name != "": // either kind
			b.About = opensByLink
		case q.Has("wall"):
			b.Heading, b.About = f("New wall screen"), opensByLink
		default:
			b.Heading = f("New status page")
		}
	}
	if plural == kinds.Nodes.Plural {
		b.Scripts = formScripts("noderemoval.js", "config.js")
	}
	if plural == "monitors" && name != "" {
		b.Shared = c.sharedNote(r.Context(), name)
	}
	if !editing {
		list, err := c.objectListOf(r, b.formData)
		if err != nil {
			return err
		}
		if wantsExport(r) {
			return list.export(w, r, plural)
		}
		b.List, b.Scripts = list, nil
	}
	return c.show(w, r, "config", page{Title: s.Title, Name: name, Nav: cmp.Or(s.Nav, "/config"), Caller: who, Body: b})
}

func (c *console) profilePage(w http.ResponseWriter, r *http.Request, who Caller) error {
	return c.show(w, r, "profile", page{Title: "Change password", Caller: who, Body: formBody{Scripts: formScripts("profile.js")}})
}
