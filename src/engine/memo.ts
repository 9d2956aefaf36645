/** A map whose values are made when they are first needed. */
export class Memo<Key, Made> extends Map<Key, Made> {
  of(key: Key, make: (key: Key) => Made): Made {
    const known = this.get(key);
    if (known !== undefined || this.has(key)) return known as Made;
    const made = make(key);
    this.set(key, made);
    return made;
  }
}
