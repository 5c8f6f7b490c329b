// Builds the page's elements. File and host names are untrusted, so strings only ever become text nodes.

const INVISIBLE = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

const escaped = character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

export const byId = id => document.getElementById(id);

export function element(tag, className, ...children) {
  const node = document.createElement(tag);
  if (className) node.className = className;
  node.append(...children.map(child => child instanceof Node ? child : String(child ?? '–').replace(INVISIBLE, escaped)));
  return node;
}

/** Sets an element's content, keeping unchanged nodes so that a text selection survives a refresh. */
export function show(id, ...children) {
  patch(byId(id), element('div', '', ...children));
}

function patch(current, wanted) {
  const children = [...wanted.childNodes];
  if (current.childNodes.length !== children.length) {
    current.replaceChildren(...children);
    return;
  }
  [...current.childNodes].forEach((child, index) => {
    if (!child.cloneNode().isEqualNode(children[index].cloneNode())) child.replaceWith(children[index]);
    else if (child instanceof Element) patch(child, children[index]);
  });
}

export const note = text => element('p', 'muted', text);

export const badge = (tone, text) => element('span', `badge ${tone}`, text);

export function bar(used, total) {
  const fill = element('div');
  fill.style.width = `${total > 0 ? Math.ceil(100 * used / total) : 0}%`;
  return element('div', 'bar', fill);
}

/** `columns` maps each heading to the function that gives a row's cell. */
export function table(rows, columns) {
  const cell = (row, heading) => {
    const node = element('td', '', columns[heading](row));
    node.dataset.label = heading; // shown instead of the header row on narrow screens
    return node;
  };
  const headings = Object.keys(columns);
  return element('table', 'list',
    element('thead', '', element('tr', '', ...headings.map(heading => element('th', '', heading)))),
    element('tbody', '', ...rows.map(row => element('tr', '', ...headings.map(heading => cell(row, heading))))));
}
