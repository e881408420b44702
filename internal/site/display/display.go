// Package display declares the pages that need no sign-in: the wall and the status page.
package display

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/text/lazy"
)

const (
	// Path precedes a display's name. The key is the parameter Param, because logs record paths.
	Path  = "/display/"
	Param = "key"
)

// Limits.
const (
	maxServices = 50
	maxOrigins  = 10
	maxName     = 200  // bytes
	maxNote     = 4000 // bytes
)

// Display is a page that opens by its link. It is a status page if it has services, and otherwise a wall.
type Display struct {
	Name       string            `json:"name" doc:"It is part of the link."`
	Title      string            `json:"title,omitempty" doc:"The heading."`
	On         futago.FacilityID `json:"on,omitempty" doc:"The scope of a wall. Default: the whole site."`
	Services   []Service         `json:"services,omitempty" doc:"With services, it is a status page for customers."`
	Note       string            `json:"note,omitempty" doc:"Shown at the top."`
	TimeZone   string            `json:"time_zone,omitempty" doc:"The time zone of a status page's days. Default: the site's."`
	EmbedIn    []string          `json:"embed_in,omitzero" doc:"The origins whose pages may show it in a frame."`
	LinkSerial string            `json:"link_serial,omitempty" doc:"Set by Futago, so that revoked links stay invalid."`
}

// Service is a row of a status page.
type Service struct {
	Name    string            `json:"name" doc:"The name that customers see."`
	On      futago.FacilityID `json:"on" doc:"The node or scope that provides it."`
	Monitor string            `json:"monitor,omitempty" doc:"Default: all monitors of its nodes."`
}

// Public reports whether it is a status page.
func (d *Display) Public() bool { return len(d.Services) > 0 }

// Location is its time zone.
func (d *Display) Location() *time.Location {
	location, err := zone.Load(cmp.Or(d.TimeZone, "UTC"))
	if err != nil {
		return time.UTC
	}
	return location
}

var origin = lazy.MustCompile(`^https?://[A-Za-z0-9.-]{1,253}(:[0-9]{1,5})?$`)

func (d *Display) validate() error {
	switch {
	case d.Public() && d.On != "":
		return errors.New("on: cannot be combined with services")
	case len(d.Services) > maxServices:
		return fmt.Errorf("services: has more than %d entries", maxServices)
	case len(d.EmbedIn) > maxOrigins || slices.ContainsFunc(d.EmbedIn, func(o string) bool { return !origin.MatchString(o) }):
		return inputfact.BadOrigins.Error(futago.CodeInvalid, maxOrigins)
	case len(d.Title) > maxName:
		return fmt.Errorf("title: is longer than %d bytes", maxName)
	case len(d.Note) > maxNote:
		return fmt.Errorf("note: is longer than %d bytes", maxNote)
	}
	if _, err := zone.Load(cmp.Or(d.TimeZone, "UTC")); err != nil {
		return fmt.Errorf("time_zone: %q is unknown", d.TimeZone)
	}
	for i, s := range d.Services {
		if s.Name == "" || len(s.Name) > maxName || s.On == "" {
			return fmt.Errorf("services[%d]: needs on, and a name of up to %d bytes", i, maxName)
		}
	}
	return nil
}

// references remove a display with its scope or its last service, or else it would show the whole site.
func (d *Display) references() []resource.Ref {
	refs := []resource.Ref{{Field: "on", Class: resource.ClassFacility, Name: string(d.On), Detach: resource.Remove}}
	for _, s := range d.Services {
		drop := func() resource.Effect {
			d.Services = slices.DeleteFunc(d.Services, func(other Service) bool { return other == s })
			if !d.Public() {
				return resource.Remove()
			}
			return resource.Dropped
		}
		refs = append(refs,
			resource.Ref{Field: "services", Class: resource.ClassFacility, Name: string(s.On), Detach: drop},
			resource.Ref{Field: "services", Class: monitoring.Monitors.Class, Name: s.Monitor, Detach: drop})
	}
	return refs
}

// Displays declares the kind.
var Displays = resource.Declare(resource.Declaration[Display]{
	Name: "display", Plural: "displays", Class: "display", Write: futago.RoleOperator, Limit: 50,
	Doc:        "A display is a wall or a status page that opens by its link, without a sign-in.",
	Example:    "name: shop\ntitle: Example Shop\nservices:\n  - {name: Web shop, on: SHOP, monitor: storefront}",
	Validate:   (*Display).validate,
	Complete:   func(next, old *Display, _ string) { next.LinkSerial = cmp.Or(old.LinkSerial, rand.Text()[:10]) },
	References: (*Display).references,
	Columns:    []string{"type", "on", "services", "title"},
	Row: func(d *Display) []string {
		if d.Public() {
			return []string{"status page", "", strconv.Itoa(len(d.Services)), d.Title}
		}
		return []string{"wall", string(d.On), "", d.Title}
	},
})

// Link is the reply that has a display's address.
type Link struct {
	Path string   `json:"path" doc:"With the key. It works at any address of either manager."`
	URLs []string `json:"urls" doc:"At the floating addresses, and then at each manager's own."`
}

// LinkAt returns the link to a path at each of some origins.
func LinkAt(origins []string, path string) Link {
	link := Link{Path: path, URLs: make([]string, len(origins))}
	for i, origin := range origins {
		link.URLs[i] = origin + path
	}
	return link
}

// Signer makes the keys of links. It is the key of the console's sessions, from which its own is derived.
type Signer [32]byte

// key covers the type, so that a status page's public link never opens a wall.
func (s *Signer) key(d *Display) string {
	derived := hmac.New(sha256.New, s[:])
	derived.Write([]byte("display links"))
	mac := hmac.New(sha256.New, derived.Sum(nil))
	fmt.Fprintf(mac, "%s %t %s", d.Name, d.Public(), d.LinkSerial)
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:18])
}

// Address returns the path and query of a display's link.
func (s *Signer) Address(d *Display) string { return Path + d.Name + "?" + Param + "=" + s.key(d) }

// Opens reports whether a key is the display's.
func (s *Signer) Opens(d *Display, key string) bool { return hmac.Equal([]byte(key), []byte(s.key(d))) }

// Visit is a request whose key has been verified.
type Visit struct {
	Display
	// Current says that this manager leads or follows a leader.
	Current bool
	// Managers returns the origins at which a wall can continue.
	Managers func() []string
}

type visitKey struct{}

// WithVisit admits a request to a display's page.
func WithVisit(ctx context.Context, v *Visit) context.Context {
	return context.WithValue(ctx, visitKey{}, v)
}

// VisitOf returns nil for a request that was not admitted.
func VisitOf(ctx context.Context) *Visit {
	v, _ := ctx.Value(visitKey{}).(*Visit)
	return v
}
