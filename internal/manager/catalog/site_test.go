package catalog_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// objects uses every field that can name another object, by collection. Each name begins
// with x- and occurs nowhere else, so a text search finds the users without the declarations.
var objects = map[string]string{
	"nodes":  `[{"id":"x-web1"}, {"id":"x-web2"}, {"id":"x-old"}, {"id":"x-router"}, {"id":"x-vm"}, {"id":"x-host"}, {"id":"x-batch"}]`,
	"scopes": `[{"id":"x-WEB","nodes":["x-web1","x-web2","x-old"]}, {"id":"x-LAB"}]`,
	"roles":  `[{"name":"x-team","permissions":{"jobs":"read"},"scopes":["x-LAB"],"units":["x-child"]}, {"name":"x-wide","permissions":{},"scopes":["x-WEB","x-old"]}]`,
	"users":  `[{"name":"x-user","role":"x-team"}]`,
	"tokens": `[{"id":"x-token","role":"x-team"}]`,
	"directories": `[{"name":"x-corp","urls":["ldaps://ldap.example.com"],"bind_dn":"cn=a","bind_password":"p","base_dn":"dc=a",
		"groups":[{"dn":"cn=ops","role":"x-wide"}]}]`,
	"calendars": `[{"name":"x-office","time_zone":"UTC","holidays":["x-closed"],"rules":[{}]}, {"name":"x-closed","time_zone":"UTC","rules":[{}]}]`,
	"monitors": `[{"name":"x-ping","on":"x-WEB","calendar":"x-office","ping":{},"overrides":[{"on":"x-old","disabled":true},{"on":"x-LAB","disabled":true}]},
		{"name":"x-own","on":"x-old","ping":{}}, {"name":"x-uplink","on":"x-router","ping":{}}]`,
	"job-queues": `[{"name":"x-tapes","places":1}]`,
	"groups": `[{"name":"x-front","apart":["x-back"],"manual":true,
		"resources":[{"name":"vs","virtual_service":{"address":"192.0.2.1","port":80,"scope":"x-WEB"}}],
		"monitors":[{"name":"m","guest_probe":{"guests":["x-vm"]}}]},
		{"name":"x-back","apart":["x-front"],"manual":true,"resources":[{"name":"s","exec":{"start":"true"}}]}]`,
	"jobs": `[{"id":"x-parent","jobs":[
			{"id":"a","on":"x-batch","queue":"x-tapes","calendar":"x-office","run":{"command":"true"}},
			{"id":"b","on":"x-web1","monitor":{"name":"x-ping"},"when":{"any":[{"unit":"x-other","job":"j"}]}},
			{"id":"c","on":"x-web1","lb":{"drain":"x-front/vs"}},
			{"id":"d","on":"x-web1","transfer":{"from":"x-web2","path":"/a","directory":"/b"}},
			{"id":"e","start":{"unit":"x-child","job":"j"}}]},
		{"id":"x-child","jobs":[{"id":"j","approval":{"question":"q"}}]}, {"id":"x-other","jobs":[{"id":"j","approval":{"question":"q"}}]}]`,
	"channels": `[{"name":"x-repair","job":{"unit":"x-child","job":"j"}}, {"name":"x-hook","webhook":{"url":"http://192.0.2.1/"}}]`,
	"routes": `[{"name":"x-route","on":["x-WEB","x-old"],"alerts":["x-ping","x-link"],"calendar":"x-office","channels":["x-repair","x-hook"],
		"escalate":[{"after":"1m","channels":["x-hook"],"calendar":"x-closed"}]}]`,
	"silences":     `[{"name":"x-window","on":["x-old"],"alerts":["x-own"],"calendar":"x-office"}]`,
	"dependencies": `[{"name":"x-branch","on":["x-WEB"],"parents":["x-router"],"alerts":["x-uplink"]}]`,
	"rules":        `[{"name":"x-link","on":"x-LAB","calendar":"x-office","event":{"pattern":"down"}}, {"name":"x-noise","on":"x-old","event":{"pattern":"up"}}]`,
	"guests":       `[{"name":"x-vm","hypervisor":"x-host","probes":[{"name":"memory","memory":{}}]}]`,
	"triggers": `[{"name":"x-night","start":{"unit":"x-parent","job":"a"},"schedule":{"cron":"0 0 * * *","calendar":"x-office"}},
		{"name":"x-narrow","start":{"unit":"x-other"},"only_on":["x-batch"],"schedule":{"cron":"0 1 * * *"}},
		{"name":"x-event","start":{"unit":"x-other"},"event":{"from":["x-LAB","x-old"]}},
		{"name":"x-file","start":{"unit":"x-other"},"file":{"on":"x-batch","path":"/in/*"}}]`,
	"settings/registration": `[{"revision":0,"rules":[{"subnet":"192.0.2.0/24","scopes":["x-LAB"]}]}]`,
}

// laterObjects are further objects, with fields of cluster version 3, or of later kinds.
var laterObjects = map[string]string{
	"credentials":    `[{"name":"x-campus","snmp":{"community":"c"}}]`,
	"dashboards":     `[{"name":"x-board","panels":[{"metric":"cpu_used_percent","on":"x-web2"},{"metric":"up","on":"x-web2","also":["x-web1"]}]}]`,
	"discoveries":    `[{"name":"x-sweep","every":"24h","ranges":["192.0.2.1@x-host"],"via":"x-host","scope":"x-web2","calendar":"x-office","credentials":["x-campus"],"disabled":true}]`,
	"monitors":       `[{"name":"x-remote","on":"x-web2","via":"x-host","disabled":true,"ping":{}}]`,
	"oidc-providers": `[{"name":"x-sso","issuer":"https://login.example.com","client_id":"a","groups":[{"name":"ops","role":"x-wide"}],"emergency_users":["x-user"]}]`,
	"routes":         `[{"name":"x-owners","units":["x-other"],"channels":["x-hook"],"except":[{"on":["x-web1","x-web2"],"alerts":["x-link"]}]}]`,
	"silences":       `[{"name":"x-rerun","units":["x-other"],"calendar":"x-office"}]`,
	"displays":       `[{"name":"x-wall","on":"x-web2"},{"name":"x-status","services":[{"name":"Shop","on":"x-web2"}]}]`,
}

var siteTime = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

type site struct{ *replicatest.Solo }

func decode[T any](tb testing.TB, text string) (v T) {
	tb.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		tb.Fatalf("%v: %s", err, text)
	}
	return v
}

func newSite(t *testing.T) site {
	s := site{replicatest.NewSolo(t, siteTime)}
	_, err := s.Editor().ChangeRepository(t.Context(), func(e *node.Edit) error {
		return e.Import(futago.Repository{Nodes: decode[[]futago.Node](t, objects["nodes"]), Scopes: decode[[]futago.Scope](t, objects["scopes"])}, false)
	})
	s.Must(err)
	for _, k := range kinds.All {
		if text := objects[k.Describe().Plural]; text != "" && k != kinds.Nodes && k != kinds.Scopes {
			s.Must(s.set(&resource.Request{}, k, text))
		}
	}
	_, err = s.Editor().ChangeRepository(t.Context(), func(e *node.Edit) error {
		return e.PutNode(futago.Node{ID: "x-batch", Via: "x-host", Credentials: []string{"x-campus"}})
	})
	s.Must(err)
	for _, k := range kinds.All {
		if text := laterObjects[k.Describe().Plural]; text != "" {
			s.Must(s.set(&resource.Request{}, k, text))
		}
	}
	s.Must(s.set(&resource.Request{}, kinds.At("/api/v1/monitors"), `[{"name":"x-used","on":"x-WEB","ping":{},"uses":[{"node":"x-old","paused":true}]}]`))
	s.addLinuxNode("x-fs1", "192.0.2.31")
	s.addLinuxNode("x-fs2", "192.0.2.32")
	s.Must(s.set(&resource.Request{}, kinds.Pairs, `[{"name":"x-files","nodes":["x-fs1","x-fs2"]}]`))
	s.Must(s.set(&resource.Request{}, kinds.At("/api/v1/groups"), `[{"name":"x-share","pair":"x-files","resources":[{"name":"smb","exec":{"start":"true"}}]}]`))
	return s
}

func editorFor(e catalog.Editor, r *resource.Request) catalog.Editor {
	e.Request = r
	return e
}

func (s site) change(e catalog.Editor, r *resource.Request, k resource.Kind, c resource.Change) error {
	_, err := editorFor(e, r).Change(s.Context(), k, func(context.Context) (resource.Change, error) { return c, nil })
	return err
}

func (s site) set(r *resource.Request, k resource.Kind, list string) error {
	return s.change(s.Editor(), r, k, resource.Change{Set: decode[[]json.RawMessage](s, list)})
}

func (s site) remove(r *resource.Request, k resource.Kind, name string) error {
	if k != kinds.Nodes && k != kinds.Scopes {
		return s.change(s.Editor(), r, k, resource.Change{Remove: name})
	}
	_, err := editorFor(s.Editor(), r).ChangeRepository(s.Context(), func(e *node.Edit) error { return e.Remove(futago.FacilityID(name)) })
	return err
}

type object struct {
	kind resource.Kind
	name string
}

// stored returns the text of every object.
func (s site) stored() map[object]string {
	all := map[object]string{}
	for _, k := range kinds.All {
		docs, err := s.Records().Scan(s.Context(), k.Describe().Class, record.Range{})
		s.Must(err)
		for _, d := range docs {
			if k.Describe().Stores(d.Class, d.Name) {
				all[object{k, d.Name}] = string(d.Value)
			}
		}
	}
	return all
}

func (s site) dangling() []resource.Link {
	links, err := catalog.Of(s.Replica(), nil).Dangling(s.Context())
	s.Must(err)
	return links
}
