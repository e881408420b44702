package credential

import (
	"fmt"
	"strings"
	"testing"
)

func TestInCommand(t *testing.T) {
	for command, want := range map[string]string{
		"PGPASSWORD=hunter22 pg_dump shop":              "hunter22",
		"cd /; export API_TOKEN='a b c d'\nrun":         "a b c d",
		`mysql --password="hunter22" --user=root`:       "hunter22",
		"sh -c 'PGPASSWORD=hunter22 psql'":              "hunter22",
		"psql postgres://u:hunter22@db/shop":            "hunter22",
		"PGPASSWORD=******** pg_dump":                   "********",
		"PGPASSWORD=$(cat file) pg_dump":                "",
		`mysql --password="$PW" --token={{TOKEN}}`:      "",
		"psql postgres://u:$PASSWORD@db":                "",
		"gcloud secrets access --secret=shop-db":        "",
		"ansible-playbook -e update_password=on_create": "",
		"cd /\n  password=hunter22":                     "hunter22",
		"--password=hunter22":                           "hunter22",
		"FIRST_PASS=1 USE_TOKEN=true run":               "",
		"PASSWORD_FILE=secret.txt --secret=/etc/x run":  "",
		"sed s/password=older/password=newer/ f":        "",
		`grep "token=abcdef" log`:                       "",
		"TOKEN=prefix$ID run":                           "",
		"set PASSWORD=%SECRET%":                         "",
	} {
		var found []string
		for _, s := range InCommand(command) {
			found = append(found, command[s.Start:s.End])
		}
		if got := strings.Join(found, ","); got != want {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}

func TestCutAssignments(t *testing.T) {
	for command, want := range map[string]string{
		"PGPASSWORD='a b c' API_TOKEN=abcd dump": "dump map[API_TOKEN:abcd PGPASSWORD:a b c]",
		"dump --password=abcd":                   "dump --password=abcd map[]",
		"PGPASSWORD=abcd && dump":                "PGPASSWORD=abcd && dump map[]",
	} {
		rest, env := CutAssignments(command)
		if got := fmt.Sprint(rest, " ", env); got != want {
			t.Errorf("%s: %s", command, got)
		}
	}
}

func FuzzInCommand(f *testing.F) {
	f.Add(`PGPASSWORD='abcd' x --token="efgh" a://u:pass@h`)
	f.Fuzz(func(t *testing.T, command string) {
		end := 0
		for _, s := range InCommand(command) {
			if s.Start < end || s.End <= s.Start || s.End > len(command) {
				t.Fatalf("%+v", s)
			}
			end = s.End
		}
		CutAssignments(command)
	})
}
