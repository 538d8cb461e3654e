// `Map.groupBy` for buyers' pages. Safari has it from 17.4, which an iPhone 8 or X can't install.

/** @template Key, Item @param {Item[]} items @param {(item: Item) => Key} keyOf */
export function groupBy(items, keyOf) {
  /** @type {Map<Key, Item[]>} */
  const groups = new Map(items.map((item) => [keyOf(item), []]));
  for (const item of items) groups.get(keyOf(item))?.push(item);
  return groups;
}
