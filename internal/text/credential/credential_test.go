package credential

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestConnectionStringsInEnv(t *testing.T) {
	for text, want := range map[string]string{
		"host=x password=s3cret-1 user=a":                   "s3cret-1",
		"host=x password='two words' a=b":                   "'two words'",
		"Server=x;Uid=a;Pwd=s3cret-2;Tls=1":                 "s3cret-2",
		"u:s3cret-3@tcp(h:3306)/db":                         "s3cret-3",
		"scott/s3cret-4@orcl":                               "s3cret-4",
		"jdbc:oracle:thin:scott/s3cret-5@//h:1521/x":        "s3cret-5",
		"jdbc:sqlserver://h;user=a;password=s3cret-6;tls=1": "s3cret-6",
		"host=x password={{PW}}":                            "",
		"-Xmx1g nopassword=visible":                         "",
	} {
		got := ""
		for _, s := range In("env", "DSN", text) {
			got += text[s.Start:s.End]
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

// A credential must be found at the same place in clear, sealed and masked, or it could not be opened or kept.
func TestEnvInEveryForm(t *testing.T) {
	for _, form := range []string{
		"AccountName=a;AccountKey=VALUE;EndpointSuffix=example.net",
		"Endpoint=sb://h/;SharedAccessKeyName=root;SharedAccessKey=VALUE",
		"cache:6380,password=VALUE",
		"-Xmx1g -Ddb.password=VALUE --token=VALUE",
		"postgres://u:VALUE@h/d",
		"amqp://u:VALUE@a:5672,amqp://u:VALUE@b:5672",
		"jdbc:sqlserver://h:1433;user=a@b;password=VALUE",
		"http://h:4873/@scope/name",
		"http://[::1]:80/?to=a@b",
	} {
		for _, value := range []string{"s3/cr+et==", "/s3#cr?et", futago.Masked, "{{" + futago.SealedPrefix + "ab/c+d}}"} {
			text, got := strings.ReplaceAll(form, "VALUE", value), ""
			for _, s := range In("env", "TARGET", text) {
				got += text[s.Start:s.End]
			}
			if want := strings.Repeat(value, strings.Count(form, "VALUE")); got != want {
				t.Errorf("%s: got %q, want %q", text, got, want)
			}
		}
	}
}

func TestPartsOfCookies(t *testing.T) {
	got := strings.Join(Parts("sid=s3cret-1; theme=dark; PHPSESSID=s3cret-2; SID=ORCL; shop=0123456789abcdef0123"), " ")
	if want := "s3cret-1 s3cret-2 0123456789abcdef0123"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWebhookInEnv(t *testing.T) {
	for text, want := range map[string]bool{"https://h/services/S3CRET": true, "********": true, "true": false, "https://h/?token=********": false, "https://h/{{PATH}}": false} {
		spans := In("env", "SLACK_WEBHOOK_URL", text)
		if got := len(spans) == 1 && spans[0].End-spans[0].Start == len(text); got != want {
			t.Errorf("%s: %v", text, spans)
		}
	}
}

func TestNames(t *testing.T) {
	for name := range strings.FieldsSeq(`DB_PASSWORD_PROD SSHPASS PGPASS PGPASSWORD DBPASS MYSQL_PWD SECRET_KEY_BASE REDISCLI_AUTH VAULT_SECRET_ID
		password_confirmation user%5Bpassword%5D user[password] clientSecret X-Api-Key AWS_SECRET_ACCESS_KEY AZURE_STORAGE_KEY token2
		SNMP_COMMUNITY snmpCommunityRO community RO_COMMUNITY`) {
		if !futago.IsCredentialName(name) {
			t.Errorf("%s is not found", name)
		}
	}
	for name := range strings.FieldsSeq(`PWD OLDPWD BYPASS PASSWORD_FILE token_type TOKEN_URL AWS_ACCESS_KEY_ID SSH_AUTH_SOCK TOKENIZER SECRETARY LANG
		BGP_COMMUNITY COMMUNITY_EDITION`) {
		if futago.IsCredentialName(name) {
			t.Errorf("%s is taken for a credential", name)
		}
	}
}

func TestNumericPassword(t *testing.T) {
	if spans := In("body", "", `{"port": 8080, "password": 12345678}`); len(spans) != 1 || spans[0].End-spans[0].Start != 8 {
		t.Errorf("got %v", spans)
	}
}

func TestRequests(t *testing.T) {
	for _, c := range [][2]string{
		{"url", "http://h/?user%5Bname%5D=bob&user%5Bpassword%5D=S3CRET"},
		{"url", "http://h/#access_token=S3CRET&x=1"},
		{"body", "user%5Bname%5D=bob&user%5Bpassword%5D=S3CRET"},
		{"body", "ctl00$Login$Password=S3CRET&ok=1"},
		{"body", `data={"user":"bob","pass":"S3CRET"}`},
		{"body", `{"user[password]":"S3CRET","next":"/?a=1&pass=x"}`},
		{"body", `<s:Header><w:Username>bob</w:Username><w:Password Type="text">S3CRET</w:Password></s:Header>`},
		{"body", `<login><password><![CDATA[S3CRET]]></password></login>`},
		{"body", `<login user="bob" password='S3CRET'/>`},
		{"body", `{"names":["bob"],"tokens":[ "S3CRET" ]}`},
		{"body", `{"data":"{\"user\":\"bob\",\"password\":\"S3CRET\"}"}`},
		{"body", "--b\r\nContent-Disposition: form-data; name=\"password\"\r\n\r\nS3CRET\r\n--b--"},
	} {
		if spans := In(c[0], "", c[1]); len(spans) != 1 || c[1][spans[0].Start:spans[0].End] != "S3CRET" {
			t.Errorf("%s: %v", c[1], spans)
		}
	}
}
