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

		"curl -fsS -u bob:hunter22 https://h/":                                    "hunter22",
		"curl \"https://h/?a=1&b=2\" \\\n  --user 'bob:two words'":                "two words",
		`curl -u "bob:$PW" https://h/; sort -u a:bcdef`:                           "",
		"curl -u bob https://h/":                                                  "",
		`curl -H "Authorization: Bearer abc.def-1" https://h/`:                    "abc.def-1",
		"curl -H 'X-Api-Key: hunter22' -H 'Content-Type: text/plain'":             "hunter22",
		`curl -H "Authorization: Bearer $TOKEN" -H "X-Api-Key: {{KEY}}"`:          "",
		`echo "Authorization: failed"`:                                            "",
		`curl "https://h/x?a=1&token=hunter22&b=2"`:                               "hunter22",
		"curl https://h/x?token=********":                                         "********",
		`curl "https://h/x?token=$TOKEN&key=orders&api_key=prefix$ID"`:            "",
		"mysql -uroot -phunter22 shop":                                            "hunter22",
		"/usr/bin/mysqldump shop -p'a b c d' | gzip":                              "a b c d",
		"docker exec db mysql -u root -p123456":                                   "123456",
		"ssh db 'mysql -phunter22'":                                               "hunter22",
		`mysql -p shop; mysql -P3306 -p"$PW"`:                                     "",
		"mysql shop </tmp/a && mkdir -pvvvv /srv/a":                               "",
		"docker run --name mysql -d -p3306:3306 mysql":                            "",
		"sudo -u mysql ssh -p2222 db; ssh mysql -p2222":                           "",
		"sshpass -p hunter22 ssh -p 2222 db":                                      "hunter22",
		"sshpass -e ssh -p 2222 db":                                               "",
		"mkdir -p backups; ssh -p 22 db":                                          "",
		"redis-cli -h db -a hunter22 save":                                        "hunter22",
		`tool --password hunter22 --api-token "a b c d"`:                          "hunter22,a b c d",
		"pg_dump --no-password shop; tool --password --verbose":                   "",
		"docker login --password-stdin registry; tool --password-file secret.txt": "",
		"ansible-playbook --ask-vault-pass site.yml":                              "",
		"SNMP_COMMUNITY=hunter22 BGP_COMMUNITY=65000:1 poll":                      "hunter22",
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

func TestInArgument(t *testing.T) {
	for line, want := range map[string]string{
		"check,--password,two $words":           "two $words",
		"/usr/bin/curl,-s,-u,bob:hunter22":      "hunter22",
		"curl,-H,X-Api-Key: hunter22":           "hunter22",
		"mysqladmin,-phunter22,ping":            "hunter22",
		"sh,-c,PGPASSWORD=hunter22 psql":        "hunter22",
		"sh,-c,PGPASSWORD=$PW psql":             "",
		"check,--password,{{node.db_password}}": "",
		"check_ssh,-p,2222":                     "",
	} {
		var found []string
		arguments := strings.Split(line, ",")
		for i, argument := range arguments {
			for _, s := range InArgument(arguments[:i], argument) {
				found = append(found, argument[s.Start:s.End])
			}
		}
		if got := strings.Join(found, ","); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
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
	f.Add(`PGPASSWORD='abcd' x --token="efgh" a://u:pass@h?token=ijkl; curl -u a:mnop; mysql -pqrst`)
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
