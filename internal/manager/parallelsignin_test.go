package manager_test

import (
	"encoding/base64"
	"sync"
	"testing"
)

func TestEqualPasswordsShareOneCheck(t *testing.T) {
	admin := newAdmin(t)
	admin.do(201, "POST", "users", `{"name":"dashboard","role":"viewer","password":"a long password"}`)
	user := remote{admin.s, admin.at, "Basic " + base64.StdEncoding.EncodeToString([]byte("dashboard:a long password"))}
	var requests sync.WaitGroup
	for range 20 {
		requests.Go(func() { user.do(200, "GET", "whoami", "") })
	}
	requests.Wait()
}
