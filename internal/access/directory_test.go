package access

import "testing"

func TestFindDirectory(t *testing.T) {
	all := []Directory{
		{Name: "ad", BaseDN: "OU=People, DC=Corp,DC=example,DC=test", Domains: []string{"EXAMPLE", "mail.example"}},
		{Name: "lab", BaseDN: "dc=lab,dc=test"},
		{Name: "lab2", BaseDN: "ou=more,dc=lab,dc=test"},
	}
	for name, want := range map[string]string{
		"Ann@ad": "ann@ad", "ann@corp.example.test": "ann@ad", `CORP\Ann`: "ann@ad", `example\ann`: "ann@ad", "ann@MAIL.example": "ann@ad",
		"ann@lab": "ann@lab", "_svc@lab": "_svc@lab", "ann@x.test@lab": "ann@x.test@lab", "a\nb@lab": "", `lab2\ann`: "ann@lab2",
		"ann@lab.test": "", "ann": "", "ann@example.test": "", `other\ann`: "", `corp\ann@ad`: "", `corp\`: "", `\ann`: "", "ann@": "",
	} {
		got := ""
		d, login := FindDirectory(all, name)
		if d != nil {
			got = login.User + "@" + d.Name
		}
		if got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}
