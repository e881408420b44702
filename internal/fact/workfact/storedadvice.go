package workfact

// The advice of 0.5.0, which stored alerts still have.
var (
	_ = declare("accept", "session job", "to accept the warning and go on, use futago job accept {session} {job}", "警告を容認して続行するには futago job accept {session} {job} を実行してください")
	_ = declare("undone", "cleanup preparation session", "caution: {cleanup} runs after the failure and may undo {preparation}; to repeat {preparation} first, use futago job retry {session} --from {preparation}", "注意: {cleanup} は失敗後に実行され、{preparation} を元に戻す可能性があります。{preparation} からやり直すには futago job retry {session} --from {preparation} を実行してください")
	_ = advise("undecided-open", "jobs unit session", "{jobs} of {unit} may or may not have run", "check there; then use futago job accept {session}, or futago job retry {session} --unknown",
		"{unit} の {jobs} が実行されたかは不明です", "確認してから、futago job accept {session} または futago job retry {session} --unknown を実行してください")
)
