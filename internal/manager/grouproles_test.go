package manager_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestLimitedRole_Groups(t *testing.T) {
	admin := newAdmin(t)
	for i, name := range []string{"web", "db"} {
		for n := 1; n <= 2; n++ {
			admin.do(200, "PUT", fmt.Sprint("nodes/", name, n), fmt.Sprintf(`{"id":"%s%d","platform":"linux","addresses":["127.9.%d.%[2]d"]}`, name, n, i))
		}
		admin.do(200, "PUT", "pairs/"+name, fmt.Sprintf(`{"name":%q,"nodes":["%[1]s1","%[1]s2"]}`, name))
		admin.do(204, "PUT", "groups/"+name, fmt.Sprintf(`{"name":%q,"pair":%[1]q,"resources":[{"name":"u","unit":{"unit":"%[1]s.service"}}]}`, name))
	}
	team := admin.withRole("team", `"permissions":{"groups":"operate"},"scopes":["web1","web2","db1"]`)
	team.do(204, "POST", "groups/web/operations", `{"verb":"stop"}`)
	team.do(204, "PUT", "group-hosts/web1", `{"barred":true}`)
	team.do(200, "GET", "groups/web", "")
	for _, name := range []string{"db", "managers", "missing"} {
		team.do(403, "POST", "groups/"+name+"/operations", `{"verb":"stop"}`)
		team.do(403, "GET", "groups/"+name, "")
		team.do(403, "GET", "/groups/"+strings.Replace(name, "managers", "db", 1), "")
		team.do(403, "GET", "virtual-services?service="+name, "")
	}
	for _, host := range []string{"db1", "a"} {
		team.do(403, "PUT", "group-hosts/"+host, `{"barred":true}`)
	}
	for _, path := range []string{"groups", "group-hosts", "/groups"} {
		list, _ := team.do(200, "GET", path, "")
		if !strings.Contains(list, "web1") || strings.Contains(list, "db1") || strings.Contains(list, `"managers"`) {
			t.Errorf("%s lists %s", path, list)
		}
	}
	history, _ := team.do(200, "GET", "/groups/web", "")
	if !strings.Contains(history, "stop") {
		t.Errorf("the group's history lacks its stop: %s", history)
	}
}
