package jobfact

// The mistakes for which a unit or trigger is refused.
var (
	VariableInDefault = declare("variable-in-default", "variable other",
		"the default value of {variable} has the variable {other}, but takes only those of the session and its trigger; write both variables where they are used",
		"{variable} の既定値に変数 {other} がありますが、使えるのはセッションとトリガーの変数だけです。両方の変数を使用箇所に記述してください")
	VariableInScript = declare("variable-in-script", "job variable line",
		"job {job}: Futago does not fill in the variable {variable} in a script; pass it with {line}",
		"ジョブ {job}: スクリプト内の変数 {variable} は置換されません。{line} で渡してください")
	RelativeDirectory = declare("relative-directory", "job directory",
		"job {job}: directory {directory} is not expanded; give an absolute path",
		"ジョブ {job}: ディレクトリ {directory} は展開されません。絶対パスを指定してください")
	ConditionsContradict = declare("conditions-contradict", "job other",
		"job {job} can never start, because its conditions require different statuses of job {other}; write any instead of all, or list the statuses in one ended",
		"ジョブ {job} の待ち条件はジョブ {other} に異なる終了状態を同時に求めるため、開始できません。all の代わりに any を使うか、終了状態を 1 つの ended に列挙してください")
	UnexpandedPath = declare("unexpanded-path", "job name",
		"job {job}: $ and ~ are not expanded in env; list all directories of {name}, or export it in the command",
		"ジョブ {job}: env の $ と ~ は展開されません。{name} のディレクトリをすべて列挙するか、コマンド内で export してください")
	BrokenPipe = declare("broken-pipe", "job command instead endless",
		"[job {job}: ]a pipeline counts as failed if its reader exits before its writer; write `{instead}` for `{command}`[, or `{endless}` for a writer that never ends]",
		"[ジョブ {job}: ]読み手が書き手より先に終了するパイプラインは失敗とみなされます。`{command}` の代わりに `{instead}` と記述してください[（書き手が終了しない場合は、書き手を `{endless}` と記述します）]")
	ScheduleLacksZone = declare("schedule-lacks-zone", "unit zone site",
		"unit {unit} is in {zone}, and the schedule would be in {site}; write time_zone: {zone} in the schedule, or {site} if you mean that",
		"ユニット {unit} のタイムゾーンは {zone} ですが、スケジュールは {site} になります。スケジュールに time_zone: {zone}（意図どおりなら {site}）を記述してください")
	UnitLacksZone = declare("unit-lacks-zone", "unit zone site",
		"the schedule is in {zone}, and unit {unit} would take its business day from {site}; write time_zone: {zone} in the unit, or {site} if you mean that",
		"スケジュールのタイムゾーンは {zone} ですが、ユニット {unit} の業務日は {site} で決まります。ユニットに time_zone: {zone}（意図どおりなら {site}）を記述してください")
	ShellPattern = declare("shell-pattern", "pattern",
		"file.path: only * and ? are wildcards, so {pattern} matches only itself; write * or ?, or add a trigger for each name",
		"file.path: ワイルドカードは * と ? だけなので、{pattern} はその文字列自体にしか一致しません。* か ? を使うか、名前ごとにトリガーを追加してください")
	// NowNeedsFinder is said only of a unit from before 0.9.0, and refuses nothing.
	NowNeedsFinder = declare("now-needs-finder", "job finder",
		"job {job} uses the output of job {finder}, so it no longer runs after that has failed; make its when require {finder} or the net around that, with ended: any if {job} must still run then",
		"ジョブ {job} はジョブ {finder} の出力を使用するため、その失敗後には実行されなくなりました。when で {finder} またはそのネットを必須の条件にし、失敗後も {job} を実行する場合は ended: any を付けてください")
	// Mistake is one of them in a stored object.
	Mistake = declare("mistake", "kind name cause", "{kind} {name}: {cause}", "{kind} {name}: {cause}")

	KeepsToday = declare("keeps-today", "trigger at", "trigger {trigger} keeps today's run at {at}; to leave it out, use futago trigger cancel {trigger} next",
		"トリガー {trigger} の本日の実行は {at} のままです。実行しない場合は futago trigger cancel {trigger} next を使ってください")
	BeginsTomorrow = declare("begins-tomorrow", "trigger", "today's work is planned or done, so the new schedule of trigger {trigger} begins tomorrow",
		"本日の作業は予定済みまたは実行済みのため、トリガー {trigger} の新しいスケジュールは明日から適用されます")
	DayHadItsRun = declare("day-had-its-run", "trigger day session unit",
		"trigger {trigger} starts nothing for {day}, because an earlier schedule has started session {session} for that day; to repeat it, use futago job run {unit} --day {day} --again",
		"{day} の分は以前のスケジュールがセッション {session} を開始済みのため、トリガー {trigger} は何も開始しません。再実行するには futago job run {unit} --day {day} --again を使ってください")
	MovesWithSite = declare("moves-with-site", "zone names", "these name no time zone, and now follow {zone}: {names}", "次のものはタイムゾーンの指定がないため、今後は {zone} に従います: {names}")
)
