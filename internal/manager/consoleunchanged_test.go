package manager_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/kinds/forms"
	"github.com/futago/futago/internal/site/kinds/kindstest"
)

// TestConsoleSavesUnchangedForms saves the form of every kind without an edit.
func TestConsoleSavesUnchangedForms(t *testing.T) {
	c := newConsoleSite(t)
	c.admin.await("status", newestVersion)
	c.admin.do(200, "PUT", "nodes/base", `{"id":"base","platform":"linux","addresses":["127.0.9.1"]}`)
	c.admin.do(200, "PUT", "nodes/parent", `{"id":"parent","platform":"linux","addresses":["127.0.9.2"]}`)
	c.admin.do(200, "PUT", "channels/base", `{"name":"base","webhook":{"url":"http://127.0.0.1:1/"}}`)
	c.admin.do(200, "PUT", "jobs/base-unit", `{"id":"base-unit","variables":[{"name":"V","type":"secret","ask":"?"}],
		"jobs":[{"id":"j","approval":{"question":"q"}}]}`)
	c.admin.do(201, "POST", "users", `{"name":"x","role":"viewer","password":"a long password"}`)
	c.Call("Page.addScriptToEvaluateOnNewDocument", fmt.Sprintf(`{"source":%q}`, standInScript))
	tomorrow := time.Now().Add(24 * time.Hour).Format(time.RFC3339)
	fill := strings.NewReplacer("#", "1", "$DIR", t.TempDir(), "$TOMORROW", tomorrow)
	for _, k := range forms.Kinds() {
		info := k.Describe()
		sample := fill.Replace(kindstest.Samples[info.Plural])
		name, _ := info.NameOf([]byte(sample))
		name = cmp.Or(name, "x")
		path := info.Plural + "/" + name
		page := fmt.Sprintf("/config?kind=%s&name=%s", info.Plural, name)
		c.admin.do(storedWith(info.Plural), "PUT", path, sample)
		c.saveUnchanged(page, path)
		form := forms.Of(k, false)
		for variant := range mostVariants(form) {
			filled := everyValue(form, variant).(map[string]any)
			for _, key := range []string{"name", "id"} {
				if filled[key] != nil {
					filled[key] = name
				}
			}
			if k == kinds.Users {
				filled["role"] = futago.RoleOperator
			}
			c.standIn(path, filled)
			c.saveUnchanged(page, path)
			c.Until(`sessionStorage.getItem("stand-in") === null`)
		}
		c.admin.do(204, "DELETE", path+"?force=true", "")
	}
	c.saveUnchangedSchedules()
}

// storedWith returns the status of a kind's successful PUT.
func storedWith(plural string) int {
	if slices.Contains(noContent, plural) {
		return 204
	}
	return 200
}

// standInScript has the page read an object of the test's making, once, instead of the stored one.
// No valid object has every field, because many exclude each other.
const standInScript = `{
	const send = fetch;
	window.fetch = async (path, options) => {
		const reply = await send(path, options);
		const standIn = JSON.parse(sessionStorage.getItem("stand-in"));
		if (options?.method === "PATCH") sessionStorage.setItem("patch", options.body);
		if (options?.method !== "GET" || path !== standIn?.path) return reply;
		sessionStorage.removeItem("stand-in");
		return new Response(JSON.stringify(standIn.object), reply);
	};
}`

func (c *consoleSite) standIn(path string, object map[string]any) {
	c.t.Helper()
	text, err := json.Marshal(map[string]any{"path": "/api/v1/" + path, "object": object})
	c.admin.s.must(err)
	c.Eval(fmt.Sprintf(`sessionStorage.setItem("stand-in", %q)`, text))
}

// saveUnchanged saves a form as it opens. It must send no field, say so, and leave the object as it was.
func (c *consoleSite) saveUnchanged(page, path string) {
	c.t.Helper()
	before, _ := c.admin.do(200, "GET", path, "")
	standby := remote{c.admin.s, c.admin.at.Peer(), c.admin.authorization} // it serves the console
	c.admin.s.eventually(path+" at the standby", func() error {
		if status := standby.status("GET", path, ""); status != 200 {
			return fmt.Errorf("status %d", status)
		}
		return nil
	})
	standby.await(path, before)
	c.Eval(`sessionStorage.removeItem("patch")`)
	c.Open(c.base + page)
	c.Click("#save:enabled", "")
	c.See(".note", "Nothing changed.")
	c.Until(`sessionStorage.getItem("patch") === "{}"`)
	if after, _ := c.admin.do(200, "GET", path, ""); after != before {
		c.t.Errorf("%s changed %s to %s", page, before, after)
	}
}

func (c *consoleSite) saveUnchangedSchedules() {
	c.admin.do(200, "PUT", "jobs/plain", `{"id":"plain","jobs":[{"id":"j","approval":{"question":"q"}}]}`)
	for _, rule := range []string{`"if_busy":"skip"`, `"alone":true`, `"alone":true,"if_busy":"wait"`, `"disabled":true`} {
		c.admin.do(204, "PUT", "triggers/yearly", `{"name":"yearly","start":{"unit":"plain"},
			"schedule":{"cron":"0 2 1 7 *","time_zone":"Europe/Paris"},`+rule+`}`)
		c.saveUnchanged("/schedule/edit?name=yearly", "triggers/yearly")
	}
}

func variantsOf(f forms.Field) []forms.Field {
	return slices.DeleteFunc(slices.Clone(f.Fields), func(member forms.Field) bool { return !member.Variant })
}

// mostVariants returns how many objects it takes to have each variant of a form once.
func mostVariants(f forms.Field) int {
	most := max(1, len(variantsOf(f)))
	for _, member := range f.Fields {
		most = max(most, mostVariants(member))
	}
	if f.Item != nil {
		most = max(most, mostVariants(*f.Item))
	}
	return most
}

// everyValue returns a value in which no field has its default. Of an object's variants, it has the one with this number.
func everyValue(f forms.Field, variant int) any {
	switch {
	case f.Type == "object":
		return everyMember(f, variant)
	case f.Type == "map":
		return map[string]any{"key": everyValue(*f.Item, variant)}
	case f.Type == "list" && f.Choices != nil:
		return f.Choices
	case f.Type == "list":
		return []any{everyValue(*f.Item, variant)}
	case f.Choices != nil:
		return f.Choices[len(f.Choices)-1]
	}
	return map[string]any{
		"string":   "text",
		"secret":   futago.Masked,
		"integer":  7,
		"number":   1234.5678,
		"boolean":  !f.IsOn,
		"duration": "1h30m0s",
		"time":     "2099-01-02T03:04:05.678Z",
		"date":     "2099-01-02",
	}[f.Type]
}

func everyMember(f forms.Field, variant int) map[string]any {
	object := map[string]any{}
	variants := variantsOf(f)
	for _, member := range f.Fields {
		if !member.Variant || member.Key == variants[variant%len(variants)].Key {
			object[member.Key] = everyValue(member, variant)
		}
	}
	return object
}
