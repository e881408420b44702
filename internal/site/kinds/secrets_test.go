package kinds_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/resourcetest"
	"github.com/futago/futago/internal/site/kinds"
)

type testKeys struct{}

func (testKeys) Seal(plain string) (futago.Secret, error) {
	return futago.Secret(futago.SealedPrefix + base64.RawStdEncoding.EncodeToString([]byte("\xff\xff\xff"+plain))), nil
}

func (testKeys) Open(s futago.Secret) (string, error) {
	b, err := base64.RawStdEncoding.DecodeString(strings.TrimPrefix(s.Reveal(), futago.SealedPrefix))
	if err != nil || !s.Sealed() {
		return "", errors.New("not sealed")
	}
	return string(b[3:]), nil
}

// oneObject is a database with at most one document.
type oneObject struct{ record.Doc }

func (o *oneObject) Get(_ context.Context, class, name string) (json.RawMessage, error) {
	if class == o.Class && name == o.Name {
		return o.Value, nil
	}
	return nil, nil
}

func (o *oneObject) Scan(_ context.Context, class string, _ record.Range) ([]record.Doc, error) {
	if class == o.Class {
		return []record.Doc{o.Doc}, nil
	}
	return nil, nil
}

func (o *oneObject) catalog() resource.Catalog {
	return resource.Catalog{
		Kinds: kinds.All, Reader: o, Keys: testKeys{}, Find: resourcetest.Finder(kinds.All, o),
		Facility: func(context.Context, futago.FacilityID) (bool, error) { return true, nil },
		Contains: func(scope, node string) bool { return scope == "WEB" && node == "web1" },
	}
}

func (o *oneObject) set(t *testing.T, k resource.Kind, doc string) (shown string, _ error) {
	b, out, err := o.catalog().Plan(t.Context(), k, resource.Change{Set: []json.RawMessage{[]byte(doc)}})
	if err != nil {
		return "", err
	}
	o.Doc = b.Writes[0]
	return string(out.Objects[0].Value), nil
}

// Each edit of what a client was shown is OLD>NEW.
func TestSecretsStayWithTheirTarget(t *testing.T) {
	for _, c := range []struct{ kind, doc, kept, refused string }{
		{
			"monitors", `{"name":"m","on":"WEB","http":{"url":"https://a/x","user":"u","password":"hunter2"}}`,
			`a/x>a/y WEB>DB`, `//a/>//b/ //a/>//a:8443/ https>http "user">"insecure":true,"user" "user">"proxy":"http://p","user"`,
		},
		{
			"monitors", `{"name":"m","on":"WEB","http":{"url":"http://{{node.address}}/","headers":{"Authorization":"Bearer hunter2","Accept":"a"}}}`,
			`WEB>web1 "a">"b"`, `WEB>DB {{node.address}}>evil Authorization>X-Token`,
		},
		{
			"monitors", `{"name":"m","on":"WEB","http":{"steps":[{"url":"http://a/?api_key=hunter2&x=1","body":"user=u&password=hunter2"},{"url":"http://b/"}]}}`,
			`x=1>x=2 "steps":[>"steps":[{"url":"http://a/first"},`, `//a/>//b/ //b/>//c/`,
		},
		{
			"monitors", `{"name":"m","on":"WEB","sql":{"driver":"postgres","host":"a","user":"u","password":"hunter2","tls":true}}`,
			`WEB>DB "u">"v"`, `"a">"b" "host":"a",> postgres>mysql true>false "user">"port":1,"user"`,
		},
		{"monitors", `{"name":"m","on":"WEB","command":{"run":["check","-v"],"env":{"DSN":"hunter2"}}}`, `WEB>web1`, `WEB>DB check>env -v>-x`},
		{
			"channels", `{"name":"c","mail":{"servers":["a:587","b:587"],"from":"f@x.example","to":["t@x.example"],"user":"u","password":"hunter2"}}`,
			`t@x>o@x ,"b:587">`, `b:587>c:587`,
		},
		{
			"channels", `{"name":"c","mail":{"servers":["a:587"],"from":"f@x.example","to":["t@x.example"],"user":"u","oauth2":{"token_url":"https://id/t","client_id":"i","client_secret":"hunter2"}}}`,
			`id/t>id/u`, `//id>//evil a:587>b:587`,
		},
		{
			"channels", `{"name":"c","webhook":{"url":"https://a/hunter2","headers":{"X":"hunter2"},"body":"{\"token\":\"hunter2\",\"text\":\"{{.Text}}\"}"}}`,
			`.Text>.Subject "url":"********">"url":"https://a/hunter2/new"`, `"url":"********">"url":"https://b/"`,
		},
		{"destinations", `{"name":"d","clickhouse":{"url":"https://a/?access_token=hunter2","user":"u","password":"hunter2"}}`, `"u">"v"`, `//a>//b`},
		{
			"directories", `{"name":"d","urls":["ldaps://a"],"bind_dn":"cn=a","bind_password":"hunter2","base_dn":"dc=a","groups":[{"dn":"cn=o","role":"admin"}]}`,
			`cn=o>cn=p`, `//a>//b`,
		},
		{
			"jobs", `{"id":"u","jobs":[{"id":"a","on":"web1","http":{"url":"https://u:hunter2@a/","headers":{"Cookie":"s=hunter2; n={{node.id}}"}}},{"id":"b","on":"web2","run":{"command":"x","env":{"DB_PASSWORD":"hunter2"}}}]}`,
			`"x">"y" "jobs":[>"jobs":[{"id":"c","on":"db","run":{"command":"z"}},`, `@a/>@b/ web1>db web2>db`,
		},
		{
			"groups", `{"name":"g","resources":[{"name":"r","mount":{"device":"//a/s","path":"/m","options":"user=u,password=hunter2"}}],"monitors":[{"name":"m","http":{"url":"http://u:hunter2@a/"}}]}`,
			`"/m">"/n"`, `//a/s>//b/s @a/>@b/`,
		},
	} {
		k, db := kinds.At("/api/v1/"+c.kind), &oneObject{}
		shown, err := db.set(t, k, c.doc)
		stored := db.Doc
		if err != nil || strings.Contains(shown+string(stored.Value), "hunter2") {
			t.Fatalf("%s is shown as %s, and stored as %s: %v", c.doc, shown, stored.Value, err)
		}
		if _, err := db.set(t, k, shown); err != nil || string(db.Value) != string(stored.Value) {
			t.Errorf("%s changes when it is sent back: %s, %v", c.doc, db.Value, err)
		}
		for edits, kept := range map[string]bool{c.kept: true, c.refused: false} {
			for edit := range strings.FieldsSeq(edits) {
				before, after, _ := strings.Cut(edit, ">")
				db.Doc = stored
				_, err := db.set(t, k, strings.Replace(shown, before, after, 1))
				if !strings.Contains(shown, before) || kept != (err == nil) || !kept && !strings.Contains(err.Error(), "send the secret itself") {
					t.Errorf("%s with %s: %v", shown, edit, err)
				}
			}
		}
	}
}

func TestStoredCredentialsAreSealedOnce(t *testing.T) {
	const doc = `{"name":"m","on":"WEB","http":{"url":"http://a/?token=hunter2","headers":{"X-Api-Key":"hunter2"}}}`
	k := kinds.At("/api/v1/monitors")
	db := &oneObject{Class: k.Describe().Class, Name: "m", Value: []byte(doc)}
	sealed, err := db.catalog().SealStored(t.Context(), k)
	if err != nil || len(sealed) != 1 || strings.Contains(string(sealed[0].Value), "hunter2") {
		t.Fatalf("sealed: %s, %v", sealed, err)
	}
	db.Doc = sealed[0]
	if again, err := db.catalog().SealStored(t.Context(), k); err != nil || again != nil {
		t.Errorf("sealed twice: %s, %v", again, err)
	}
	if _, err := db.set(t, k, strings.Replace(string(db.Value), "//a/", "//b/", 1)); err == nil {
		t.Error("sealed text was accepted for another server")
	}
}
