package catalog_test

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
)

// setSite sends an intent for one web site.
func (o *owners) setSite(node string, in templates.TemplateIntent) error {
	in.Template, in.Names = "web-site", []string{node}
	_, err := o.request(func(editor catalog.Editor) error {
		_, err := editor.UseTemplate(o.Context(), in)
		return err
	})
	return err
}

func (o *owners) monitor(name string) monitoring.Monitor {
	o.Helper()
	m, found, err := monitoring.Monitors.Records().Get(o.Context(), o.Replica().Records(), name)
	o.Must(err)
	if !found {
		o.Fatalf("there is no monitor %s", name)
	}
	return m
}

func login(password resource.Secret) *monitoring.HTTPSettings {
	return &monitoring.HTTPSettings{User: "monitor", Password: password, Status: []int{403}}
}

// password returns a site's stored password.
func (o *owners) password(node futago.FacilityID) resource.Secret {
	m := o.monitor("web-page")
	own := m.UseOf(node).HTTP
	if own == nil {
		return ""
	}
	return own.Password
}

func TestSitePasswordIsSealedInItsUse(t *testing.T) {
	o := newShop(t)
	o.use("web-site", "shop", templates.Pause, nil)
	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: login("open sesame")}))
	o.want("shop", `{"web-site":{"contains":"Checkout","paused":true,"url":"http://shop.test/"}}`)
	shared, sealed := o.monitor("web-page"), o.password("shop")
	if !futago.Secret(sealed).Sealed() || shared.UseOf("shop").HTTP.Server != "http://shop.test" {
		t.Errorf("the site's settings are %+v", shared.UseOf("shop").HTTP)
	}
	if shared.HasSecrets() || shared.HTTP.Status != nil || shared.Overrides != nil {
		t.Errorf("the shared check is %+v, with the overrides %+v", shared.HTTP, shared.Overrides)
	}

	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: login("open sesame")}))
	if !reflect.DeepEqual(o.monitor("web-page"), shared) {
		t.Error("the same password has changed the monitor")
	}
	o.use("web-site", "blog", templates.Set, futago.TemplateValues{"url": "http://blog.test/", "every": "10s"})
	before := o.entries
	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: login(futago.Masked)}))
	o.Must(o.setSite("blog", templates.TemplateIntent{HTTP: &monitoring.HTTPSettings{}}))
	if o.entries != before {
		t.Errorf("unchanged settings made %d log entries", o.entries-before)
	}
	o.Must(o.setSite("blog", templates.TemplateIntent{HTTP: login("another one")})) // its use precedes that of shop
	o.Must(o.setSite("shop", templates.TemplateIntent{Replace: true, Values: futago.TemplateValues{"url": "http://SHOP.test:80/cart"}}))
	if o.password("shop") != sealed || o.password("blog") == sealed {
		t.Error("an edit that does not name the password has changed or moved it")
	}

	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: &monitoring.HTTPSettings{}}))
	o.use("web-site", "blog", templates.Drop, nil)
	if o.password("shop") != "" || o.password("blog") != "" {
		t.Error("a password has outlived its settings or its use")
	}
}

func TestSitePasswordIsKeptOnlyForItsTarget(t *testing.T) {
	o := newShop(t)
	o.use("web-site", "blog", templates.Set, futago.TemplateValues{"url": "http://shop.test/blog"})
	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: login("open sesame")}))
	for _, values := range []futago.TemplateValues{{"url": "http://other.test/"}, {"insecure": "true"}} {
		err := o.setSite("shop", templates.TemplateIntent{HTTP: login(futago.Masked), Values: values})
		if err == nil || !strings.Contains(err.Error(), "same target") {
			t.Errorf("keeping the password with %v returned %v", values, err)
		}
	}
	o.use("web-site", "blog", templates.Set, futago.TemplateValues{"insecure": "true"})

	const own = `"http":{"server":"http://shop.test","user":"u","password":"********"}`
	for fields, want := range map[string]string{
		`"http":{"url":"{{node.url}}","proxy":"http://other.test"},"uses":[{"node":"shop",` + own + `}]`:             "same target",
		`"http":{"url":"{{node.url}}"},"uses":[{"node":"shop","values":{"http.proxy":"http://p.test"},` + own + `}]`: "same target",
		`"http":{"url":"{{node.url}}"},"via":"blog"`:                                                                 "same target",
		`"http":{"url":"{{node.url}}"},"uses":[{"node":"shop",` + strings.Replace(own, "shop", "other", 1) + `}]`:    "same target",
		`"http":{"url":"{{node.url}}"},"uses":[{"node":"blog",` + own + `}]`:                                         "no secret is stored",
		`"http":{"url":"{{node.url}}"},"uses":[{"node":"blog","http":{"user":"u","password":"long enough"}}]`:        "server: is required",
		`"http":{"steps":[{"url":"{{node.url}}"}]},"uses":[{"node":"shop",` + own + `}]`:                             "single HTTP request",
	} {
		doc := json.RawMessage(`{"name":"web-page","on":"web-site",` + fields + `}`)
		_, err := o.request(func(editor catalog.Editor) error {
			_, err := editor.Change(o.Context(), monitoring.Monitors, func(context.Context) (resource.Change, error) {
				return resource.Change{Set: []json.RawMessage{doc}}, nil
			})
			return err
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s returned %v, want %q", doc, err, want)
		}
	}
}

func TestSiteIsCreatedWholeOrNotAtAll(t *testing.T) {
	o := newOwners(t)
	in := templates.TemplateIntent{Create: true, DisplayName: new("Team wiki"), Values: futago.TemplateValues{"url": "http://wiki.test/"}}
	in.HTTP = &monitoring.HTTPSettings{Status: []int{7}}
	if o.setSite("wiki", in) == nil {
		t.Error("an invalid status was accepted")
	}
	in.HTTP = login("open sesame")
	o.Must(o.setSite("wiki", in))
	o.want("wiki", `{"web-site":{"url":"http://wiki.test/"}}`)
	for _, taken := range []string{"wiki", "web-site"} {
		if err := o.setSite(taken, in); !errors.Is(err, resource.ErrPrecondition) {
			t.Errorf("creating %s again returned %v", taken, err)
		}
	}
	if o.setSite("web-site", templates.TemplateIntent{HTTP: in.HTTP}) == nil {
		t.Error("a scope was given one node's password")
	}
}
