package manager_test

// checkEdits verifies what forms keep, refuse and remove.
func (c *consoleSite) checkEdits() {
	c.Open(c.base + "/add")
	c.Type("#form [name=url]", "http://127.0.0.1:9/?token=TOKSECRET")
	c.Click("#save", "")
	c.See("#outcome", "with a token or key")
	c.admin.do(404, "GET", "nodes/127.0.0.1-9", "")

	c.admin.do(200, "PUT", "monitors/post", `{"name":"post","on":"new1","disabled":true,"http":{"url":"http://127.0.0.1:9/","method":"POST","body":"a\r\nb"}}`)
	c.Open(c.base + "/config?kind=monitors&name=post")
	c.Type("#form [name=body]", "a\nc")
	c.Click("#save", "")
	c.See("#toasts, #outcome", "Saved")
	c.admin.stores("monitors/post", `a\r\nc`)
	c.admin.do(200, "PUT", "monitors/free", `{"name":"free","on":"new1","disabled":true,"disk":{},"thresholds":{"free_bytes":{"below":true,"warning":5e9}}}`)
	c.Open(c.base + "/config?kind=monitors&name=free")
	c.Until(`document.querySelector("#form [name=warning]").value === "5 GB"`)

	c.Open(c.base + "/config?kind=nodes&name=new1")
	c.Click("#remove", "")
	c.See("#confirm", "Settings that name it are changed")
	c.Until(`document.querySelectorAll("#confirm details p").length === 2`)
	c.Inspect("confirm")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed new1")

	c.Open(c.base + "/silences?on=n2")
	c.Type("[name=until]", "3000s")
	c.Click("[name=save]", "")
	c.See("#toasts", "Silenced from")
	c.Open(c.base + "/silences?search=silence-")
	c.Click("[name=all]", "")
	c.Click("#end-form button", "")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Silences ended: 2")
}

// checkWall ends the sign-in. The wall must not keep its green cells.
func (c *consoleSite) checkWall() {
	c.Open(c.base + "/wall")
	c.Until(`(document.getElementById("gone").hidden = false, getComputedStyle(document.querySelector(".cells .good")).filter === "grayscale(1)")`)
	c.Call("Network.clearBrowserCookies", "{}")
	c.Until(`location.pathname === "/sign-in"`)
}
