// ui.terminal shows a program's output, live or stored, as a terminal would: with its colours, and with the
/* eslint no-control-regex: off -- a terminal is steered by control characters */
// last state of a line that it has rewritten. Other sequences are dropped, and control characters are shown.
(() => {
  const keptLines = 5000,
    keptLetters = 20_000; // of one line
  const tokens =
    /\x1b\[([0-?]*)[ -/]*([@-~])|\x1b\][^\x07\x1b\n]*(?:\x07|\x1b\\)|\x1b[()][0-~]|\r+\n|[\r\n]|[^\x1b\r\n]+|\x1b/g;
  const unfinished = /(?:\x1b(?:\[[0-?]{0,40}|[()])?|\r)$/;
  const printable = (text) =>
    text.replace(
      /(?!\t)[\p{Cc}\p{Cf}]/gu,
      (c) => `‹U+${c.codePointAt(0).toString(16).toUpperCase().padStart(4, "0")}›`,
    );

  function restyle(style, parameters) {
    for (const codes = parameters.split(";").map(Number); codes.length;) {
      const code = codes.shift();
      if (code === 0) style.colour = style.bold = "";
      else if (code === 1 || code === 22) style.bold = code === 1 ? "bold" : "";
      else if (code === 39) style.colour = "";
      else if ((code >= 30 && code <= 37) || (code >= 90 && code <= 97)) style.colour = `ansi-${code % 10}`;
      else if (code === 38 || code === 48) codes.splice(0, codes[0] === 5 ? 2 : 4); // a colour that the theme lacks
    }
  }

  ui.terminal = (figure) => {
    const pre = figure.querySelector("pre"),
      streams = {};
    const search = ui.h("input", {
      type: "search",
      placeholder: t("Filter"),
      ariaLabel: t("Search the output"),
      oninput: () => [...pre.children].forEach(filter),
    });
    const filter = (line) => {
      line.hidden = !line.textContent.toLowerCase().includes(search.value.toLowerCase());
    };
    figure.querySelector("figcaption").append(search);
    pre.replaceChildren();
    // write takes the next piece of a stream, which may end within a sequence.
    return function write(stream, text) {
      const s = (streams[stream] ??= { held: "", colour: "", bold: "" }),
        atEnd = pre.scrollHeight - pre.scrollTop - pre.clientHeight < 24;
      text = s.held + text;
      s.held = unfinished.exec(text)?.[0] ?? "";
      for (const [token, parameters, command] of text.slice(0, text.length - s.held.length).matchAll(tokens)) {
        if (command === "m") restyle(s, parameters);
        if (token[0] === "\x1b" && token.length > 1) continue;
        if (token === "\r") {
          s.rewrite = true;
          continue;
        }
        if (!s.line?.isConnected || s.letters > keptLetters)
          Object.assign(s, { line: pre.appendChild(ui.h("span", { className: `line ${stream}` })), letters: 0 });
        const { line } = s,
          ends = token.endsWith("\n");
        if (s.rewrite && !ends) line.replaceChildren();
        line.append(ends ? "\n" : ui.h("span", { className: `${s.colour} ${s.bold}`.trim() }, printable(token)));
        Object.assign(s, {
          line: ends ? null : line,
          letters: (s.rewrite ? 0 : s.letters) + token.length,
          rewrite: false,
        });
        if (search.value) filter(line);
      }
      for (let extra = pre.childElementCount - keptLines; extra > 0; extra--) {
        pre.firstChild.remove();
        pre.dataset.cut = t("Earlier output is not shown.");
      }
      if (atEnd) pre.scrollTop = pre.scrollHeight;
    };
  };

  function showStored() {
    for (const figure of document.querySelectorAll("[data-terminal]")) {
      if (figure.shown) continue;
      figure.shown = true;
      ui.terminal(figure)(
        "stored",
        new TextDecoder().decode(Uint8Array.from(atob(figure.dataset.terminal), (c) => c.charCodeAt(0))),
      );
      figure.querySelector("pre").scrollTop = figure.querySelector("pre").scrollHeight;
    }
  }
  document.addEventListener("renewed", showStored);
  showStored();
})();
