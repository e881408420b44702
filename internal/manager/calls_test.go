package manager_test

import (
	"regexp"
	"testing"
)

func TestCallURL(t *testing.T) {
	admin := newAdmin(t)
	admin.do(200, "PUT", "nodes/n1", `{"id":"n1","platform":"linux"}`)
	admin.do(200, "PUT", "monitors/backup", `{"name":"backup","on":"n1","every":"1s","call":{"period":"1h"}}`)
	reply, _ := admin.do(200, "POST", "monitors/backup/url", `{}`)
	path := regexp.MustCompile(`/call/[^"]+`).FindString(reply)
	admin.do(409, "POST", "monitors/backup/url", `{}`)
	admin.do(404, "GET", path+"x", "")
	admin.do(400, "GET", path+"/256", "")
	admin.do(200, "GET", path+"/3", "")
	admin.await("alerts?name=backup", "exit code 3")
	admin.do(200, "POST", "monitors/backup/url", `{"renew":true}`)
	admin.do(404, "GET", path, "")
}
