package unitgraph

import (
	"context"
	"slices"
	"strings"
	"testing"
)

const host = `
Id=db.service
ExecStart={ path=/bin/true ; argv[]=/bin/true }
Wants=network.target "db@a\\x2db.service" shared.service
ConsistsOf="db@a\\x2db.service" dump.service
RequiredBy=client.service

Id=db@a\x2db.service
UnitFileState=enabled-runtime
WantedBy=db.service
TriggeredBy=db.socket

Id=dump.service
TriggeredBy=dump.timer

Id=app.target
Wants=shared.service

Id=web.service
UnitFileState=enabled
WantedBy=multi-user.target

Id=web@1.service
UnitFileState=enabled-runtime
WantedBy=web.service

Id=multi-user.target
Names=multi-user.target runlevel3.target
`

func show(_ context.Context, names ...string) (units []Unit, _ error) {
	for _, name := range names {
		all := append(Parse(host), Unit{"Id": name})
		units = append(units, all[slices.IndexFunc(all, func(u Unit) bool { return u.Name() == name })])
	}
	return units, nil
}

func names(units []Unit) string {
	var all []string
	for _, u := range units {
		all = append(all, u.Name())
	}
	return strings.Join(all, " ")
}

func TestRead(t *testing.T) {
	for name, want := range map[string]struct {
		all, started, enabler string
		refused               bool
	}{
		"db.service":        {all: `db.socket dump.timer db.service db@a\x2db.service dump.service`, started: `db@a\x2db.service`},
		`db@a\x2db.service`: {all: `db.socket db@a\x2db.service`},
		"app.target":        {all: "app.target", refused: true},
		"web.service":       {all: "web.service", enabler: "web.service"},
		"web@1.service":     {all: "web@1.service", enabler: "web.service"},
	} {
		f, err := Read(t.Context(), show, name)
		if err != nil {
			t.Fatal(err)
		}
		enabler, err := Enabler(t.Context(), show, f.Main)
		if err != nil {
			t.Fatal(err)
		}
		if names(f.All()) != want.all || names(f.Started()) != want.started || enabler != want.enabler || (f.Uncontained() != nil) != want.refused {
			t.Errorf("%s: all %q, started %q, enabler %q, %v", name, names(f.All()), names(f.Started()), enabler, f.Uncontained())
		}
	}
}
