package catalog_test

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
)

// setSite sends an intent for one web site.
func (o *owners) setSite(node string, in templates.TemplateIntent) error {
	in.Template, in.Names = "web-site", []string{node}
	_, err := o.request(func(ctx context.Context) error {
		_, err := o.Editor().UseTemplate(ctx, in)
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

func login(password resource.Secret) *templates.HTTPSettings {
	return &templates.HTTPSettings{User: "monitor", Password: password, Status: []int{403}}
}

func TestSitePasswordIsSealedInItsOwnMonitor(t *testing.T) {
	o := newShop(t)
	o.use("web-site", "blog", templates.Set, futago.TemplateValues{"url": "http://blog.test/", "every": "10s"})
	o.use("web-site", "shop", templates.Pause, nil)
	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: login("open sesame")}))

	o.want("shop", `{"web-site":{"contains":"Checkout","paused":true,"url":"http://shop.test/"}}`)
	o.want("blog", `{"web-site":{"every":"10s","url":"http://blog.test/"}}`)
	own, shared := o.monitor("web-page-shop"), o.monitor("web-page")
	sealed := own.HTTP.Password
	if own.On != "shop" || own.HTTP.Status[0] != 403 || !futago.Secret(sealed).Sealed() {
		t.Errorf("the site's own check is %+v on %s", own.HTTP, own.On)
	}
	exempt := len(shared.Overrides) == 1 && shared.Overrides[0].On == "shop" && shared.Overrides[0].Disabled
	if shared.HasSecrets() || shared.HTTP.Status != nil || !exempt {
		t.Errorf("the shared check is %+v, with the overrides %+v", shared.HTTP, shared.Overrides)
	}

	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: login("open sesame")}))
	if !reflect.DeepEqual(o.monitor("web-page-shop"), own) {
		t.Error("the same password has changed the monitor")
	}
	before := o.entries
	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: login(futago.Masked)}))
	o.Must(o.setSite("blog", templates.TemplateIntent{HTTP: &templates.HTTPSettings{}}))
	if o.entries != before {
		t.Errorf("unchanged settings made %d log entries", o.entries-before)
	}

	err := o.setSite("shop", templates.TemplateIntent{HTTP: login(futago.Masked), Values: futago.TemplateValues{"url": "http://other.test/"}})
	if err == nil || !strings.Contains(err.Error(), "same target") {
		t.Errorf("the stored password may go to another server: %v", err)
	}
	o.use("web-site", "shop", templates.Set, futago.TemplateValues{"url": "http://shop.test/cart", "contains": "Cart"})
	if o.monitor("web-page-shop").HTTP.Password != sealed {
		t.Error("an edit that does not name the password has changed it")
	}
	o.Must(o.setSite("shop", templates.TemplateIntent{HTTP: &templates.HTTPSettings{}}))
	own = o.monitor("web-page-shop")
	if own.HasSecrets() {
		t.Error("empty settings have left the password")
	}
}

func TestSiteIsCreatedWholeOrNotAtAll(t *testing.T) {
	o := newOwners(t)
	in := templates.TemplateIntent{Create: true, DisplayName: new("Team wiki"), Values: futago.TemplateValues{"url": "http://wiki.test/"}}
	in.HTTP = &templates.HTTPSettings{Status: []int{7}}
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
