package secretvar

import (
	"encoding/json"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestDeclared(t *testing.T) {
	const jobs = `[{"id":"a","on":"{{HOST_TOKEN}}","run":{"command":"echo {{DB_PASSWORD}}"}},
		{"id":"b","when":{"variable":"LAST_PASS","is":"=","value":"done"},"approval":{"question":"{{SHOWN_TOKEN}}?"}}]`
	for variable, want := range map[string]futago.JobType{
		`{"name":"DB_PASSWORD","value":"hunter22"}`:               futago.JobTypeSecret,
		`{"name":"API_TOKEN","ask":"?"}`:                          futago.JobTypeSecret,
		`{"name":"TOKEN","job":"a","pattern":"(.*)"}`:             futago.JobTypeSecret,
		`{"name":"DB_PASSWORD","value":"hunter22","type":"text"}`: futago.JobTypeText,
		`{"name":"DSN","value":"postgres://u:hunter22@db/x"}`:     futago.JobTypeSecret,
		`{"name":"REQUIRE_PASSWORD","value":"true"}`:              "",
		`{"name":"FIRST_PASS","value":"1"}`:                       "",
		`{"name":"PASSWORD_FILE","value":"/etc/pw"}`:              "",
		`{"name":"WHICH_TOKEN","ask":"?","choices":["a","b"]}`:    "",
		`{"name":"HOST_TOKEN","value":"web1"}`:                    "",
		`{"name":"LAST_PASS","value":"done"}`:                     "",
		`{"name":"SHOWN_TOKEN","value":"abcd"}`:                   "",
	} {
		var u futago.JobUnit
		if err := json.Unmarshal([]byte(`{"id":"u","variables":[`+variable+`],"jobs":`+jobs+`}`), &u); err != nil {
			t.Fatal(err)
		}
		if got := Declared(u).Variables[0].Type; got != want {
			t.Errorf("%s: %q, want %q", variable, got, want)
		}
	}
}
